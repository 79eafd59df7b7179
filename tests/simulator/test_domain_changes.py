"""The manual's way to change the domain loses no request to a service's own hosts."""

import pytest

from tests import tiers
from tests.simulator import installations
from tests.simulator.cluster import Cluster
from tests.simulator.manifests import PREREQUISITES, SERVICE, Desired

OLD, NEW, THIRD = "example.com", "example.org", "example.net"


def configure(cluster, domain, *additional):
    """Write config-domain before KServe's ConfigMap, as Helm does."""
    configs = cluster.installation.build_domain_config(domain, additionalIngressDomains=additional)
    cluster.apply(*reversed(configs))
    cluster.settle()


@pytest.mark.parametrize("gateway", tiers.sample(installations.BY_NAME, 2))
@pytest.mark.parametrize("seed", tiers.sample(range(2)))
@pytest.mark.parametrize("mode", ["Standard", "Knative"])
@pytest.mark.parametrize("additional", [(OLD, THIRD), (OLD, NEW, THIRD)], ids=["swap", "both"])
def test_an_additional_domain_becomes_the_main_one(additional, mode, seed, gateway):
    desired = Desired(mode, mode)
    prefix = desired.format_host("m").removesuffix(OLD)

    def list_failing():
        answers = {domain: cluster.network.send(prefix + domain) for domain in (OLD, NEW, THIRD)}
        return {key for key, found in answers.items() if {item.status for item in found} != {200}}

    with Cluster(installations.BY_NAME[gateway].without_guard(), seed) as cluster:
        cluster.apply(*PREREQUISITES, desired.build()[SERVICE])
        configure(cluster, OLD, NEW, THIRD)
        assert not list_failing()
        failed = set()
        cluster.on_change = lambda: cluster.loop.call_soon(lambda: failed.update(list_failing()))
        configure(cluster, NEW, *additional)
        assert not failed
        assert cluster.api.objects[SERVICE]["status"]["url"] == f"http://{prefix}{NEW}"
        configure(cluster, NEW, THIRD)
        assert failed == list_failing() == {OLD}
        configure(cluster, NEW)
        assert failed == list_failing() == {OLD, THIRD}
