"""The simulation of Serving's reconcilers reaches the state that a cluster would."""

from dataclasses import replace

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.serving import resources
from ingressctl.plan.simulate import engine
from ingressctl.reconcile.diff import exact_updates
from tests.apiserver import builders
from tests.kingress.builders import build
from tests.serving.cluster import is_ready, kservice
from tests.serving.simulation import BASE, NOW, SETTINGS, simulate

HELLO = ref_of(kservice())


def list_names(world, resource):
    return [ref_of(obj).name for obj in world.list(resource.identity)]


def first_version(name="hello"):
    return kservice(name, generation=1)


def test_the_chain_reaches_a_fixed_point():
    world = simulate(first_version())
    for resource in (resources.KSERVICE, resources.REVISION, resources.ROUTE, resources.KINGRESS):
        (obj,) = world.list(resource.identity)
        assert is_ready(obj), obj["status"]
    assert list_names(world, resources.SERVERLESS_SERVICE) == ["hello-00001"]
    assert engine.run(world, SETTINGS, now=NOW).snapshot is world


def test_a_new_template_makes_the_next_revision_ready_below_an_observed_service():
    world = simulate(first_version())
    edited = {**world.get(HELLO), "spec": kservice(version="2")["spec"]}
    world = simulate(edited, world=world, settings=replace(SETTINGS, assume="observed"))
    assert list_names(world, resources.REVISION) == ["hello-00001", "hello-00002"]
    assert world.get(HELLO)["status"]["traffic"][0]["revisionName"] == "hello-00002"


def test_an_owner_waits_until_its_descendants_have_settled():
    result = engine.run(Snapshot.of((*BASE, first_version())), SETTINGS, now=NOW)
    assert result.passes <= 5


def test_a_single_pass_does_not_reconcile_what_it_creates():
    world = simulate(first_version(), passes=1)
    assert list_names(world, resources.CONFIGURATION) == ["hello"]
    assert list_names(world, resources.REVISION) == []


def test_an_object_that_never_settles_does_not_starve_its_owners():
    def count_up(obj, *, reader, now):
        return Outcome(status={"count": (obj.get("status") or {}).get("count", 0) + 1}, objects=())

    sources = {**engine.select_sources(SETTINGS), resources.METRIC.identity: count_up}
    result = engine.run(Snapshot.of((*BASE, first_version())), SETTINGS, now=NOW, sources=sources)
    assert result.passes == engine.MAX_PASSES
    assert is_ready(result.snapshot.get(HELLO))


def test_only_includes_descendants():
    world = simulate(first_version(), first_version("other"), only=frozenset({HELLO}))
    assert list_names(world, resources.KINGRESS) == ["hello"]


def test_nothing_is_reconciled_without_serving():
    world = simulate(first_version(), settings=Settings(assume="ready"))
    assert list_names(world, resources.CONFIGURATION) == []


def test_stopping_an_inference_service_deletes_all_descendants():
    annotations = {"serving.kserve.io/deploymentMode": "Knative"}
    model = builders.service("iris", annotations=annotations)
    world = simulate(model, builders.config(enableGatewayApi=False))
    assert list_names(world, resources.DEPLOYMENT) == ["iris-predictor-00001-deployment"]
    stopped = builders.service(
        "iris", annotations={**annotations, "serving.kserve.io/stop": "true"}
    )
    world = simulate({**world.get(ref_of(model)), **stopped}, world=world)
    assert list_names(world, resources.DEPLOYMENT) == list_names(world, resources.KINGRESS) == []


def service(**spec):
    return build("v1", "Service", "web", spec=spec)


def deployment(replicas, image, **defaults):
    template = {"spec": {"containers": [{"image": image, **defaults}]}}
    return build("apps/v1", "Deployment", "web", spec={"replicas": replicas, "template": template})


def knative(kind, **spec):
    return build("serving.knative.dev/v1", kind, "web", spec=spec)


PORT = {"port": 80}
ALLOCATED = {"type": "ClusterIP", "clusterIP": "10.0.0.1", "sessionAffinity": "None"}
DEFAULTED = service(**ALLOCATED, ports=[{**PORT, "protocol": "TCP", "targetPort": 80}])
ALIAS = service(type="ExternalName", externalName="gateway.test")


@pytest.mark.parametrize(
    ("stored", "desired"),
    [
        (DEFAULTED, service(ports=[PORT])),
        (deployment(7, "a", imagePullPolicy="Always"), deployment(1, "a")),
        (build("v1", "Endpoints", "web"), build("v1", "Endpoints", "web", subsets=[])),
        (knative("Configuration", metadata={"creationTimestamp": None}), knative("Configuration")),
        (knative("Revision", timeoutSeconds=1), knative("Revision", timeoutSeconds=2)),
    ],
)
def test_defaults_replicas_and_revisions_cause_no_update(stored, desired):
    assert exact_updates.compute_update(stored, desired) is None


@pytest.mark.parametrize(
    ("stored", "desired", "expected"),
    [
        (deployment(7, "a"), deployment(1, "b"), deployment(7, "b")),
        (
            service(**ALLOCATED, selector={"a": "b"}),
            service(),
            service(clusterIP="10.0.0.1", sessionAffinity="None"),
        ),
        (DEFAULTED, ALIAS, ALIAS),
        (
            DEFAULTED,
            service(clusterIP="None"),
            service(type="ExternalName", externalName="pending.invalid"),
        ),
        (ALIAS, service(clusterIP="None"), service(clusterIP="None")),
        (
            knative("Route", traffic=[{"tag": "a"}]),
            knative("Route", traffic=[{}]),
            knative("Route", traffic=[{}]),
        ),
    ],
)
def test_updates(stored, desired, expected):
    assert exact_updates.compute_update(stored, desired) == expected
