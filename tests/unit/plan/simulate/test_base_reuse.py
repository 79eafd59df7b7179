"""An owner keeps its baseline result only if nothing that it read has changed."""

from ingressctl.api.refs import ref_of
from ingressctl.cli import plugins
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions
from ingressctl.plan.manifests.overlay import BaseSimulation
from ingressctl.plan.simulate import base_reuse, engine
from tests import builders
from tests.unit.plan.simulate.simulation import service
from tests.unit.sources.kserve.inferencegraph.builders import NOW

MAPPING = {
    "apiVersion": "serving.knative.dev/v1beta1",
    "kind": "DomainMapping",
    "metadata": {"name": "iris.example.org", "namespace": "team-a"},
    "spec": {
        "ref": {"apiVersion": "serving.knative.dev/v1", "kind": "Service", "name": "iris-predictor"}
    },
}
CLAIM = {
    "apiVersion": "networking.internal.knative.dev/v1alpha1",
    "kind": "ClusterDomainClaim",
    "metadata": {"name": "iris.example.org"},
    "spec": {"namespace": "team-a"},
}


def test_an_owner_is_reconciled_again_if_another_one_generates_what_it_lacked():
    """The target appears only during the simulation, after the first test of the lookups."""
    providers, added = plugins.load_providers(), service("Knative")
    settings = Settings(
        provider="istio",
        assume="ready",
        write=frozenset({"routes", "workloads", "serving"}),
        fresh=frozenset({ref_of(MAPPING), ref_of(added)}),
    )
    start = Snapshot.of([builders.config("Knative"), builders.autoscaler(), builders.runtime()])
    start = start.overlay([MAPPING, CLAIM])
    before = engine.run(start, settings, now=NOW, providers=providers)
    base = BaseSimulation(start, before.snapshot, {}, before.steps, settings, NOW)

    changed = start.overlay([added])
    after = base_reuse.run(changed, settings, base, now=NOW, providers=providers, only=None)

    def is_resolved(simulation):
        status = simulation.snapshot.get(ref_of(MAPPING))["status"]
        return conditions.get_status(status, "ReferenceResolved") == "True"

    assert (is_resolved(before), is_resolved(after)) == (False, True)
