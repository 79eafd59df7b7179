"""A host stays claimed for as long as a stored route serves it."""

import pytest

from ingressctl.cli import plugins
from ingressctl.core.passes import ownership
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.common import claim_priority
from tests.unit.plan.simulate.simulation import Simulation, service


@pytest.mark.parametrize("namespace", ["team-a", "dev"])
def test_a_served_host_is_claimed_even_if_its_domain_ends_in_the_namespace(namespace):
    obj = service()
    obj["metadata"]["namespace"] = namespace
    cluster = Simulation(obj, ingressDomain="example.dev")
    reader = Reader(cluster.snapshot, cluster.settings, providers=plugins.load_providers())
    claims = claim_priority.build_claims(cluster.snapshot.get(cluster.ref), (), reader)
    host = cluster.status["url"].removeprefix("http://")
    assert ownership.SERVED + host in {claim.host for claim in claims}
