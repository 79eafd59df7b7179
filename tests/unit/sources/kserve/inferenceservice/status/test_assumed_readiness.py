"""`--assume ready`: files without a status count as ready."""

from typing import Any

from ingressctl.api.refs import Raw, ref_of
from tests.unit.sources.kserve.inferenceservice import builders

PREDICTOR = {"predictor": {"model": builders.model()}}
READY = builders.settings(assume="ready", write=frozenset({"routes"}))


def with_condition(status: str, **fields: Any) -> Raw:
    conditions = [{"type": "PredictorReady", "status": status}]
    return {**builders.service(PREDICTOR), "status": {"conditions": conditions, **fields}}


def test_one_file_alone_is_rendered_with_the_runtimes_that_kserve_installs() -> None:
    outcome = builders.reconcile(builders.service(PREDICTOR), chosen=READY)
    assert not outcome.errors
    assert [route.ref.name for route in outcome.routes] == ["iris-predictor", "iris"]
    assert outcome.status is not None
    assert outcome.status["clusterServingRuntimeName"] == "kserve-sklearnserver"
    assert [finding.code for finding in outcome.findings] == ["IC1203"]


def test_canaries_are_ready_and_get_their_share() -> None:
    canary = {"trafficPercent": 30, "predictor": {"name": "b", "model": builders.model()}}
    outcome = builders.reconcile(builders.service({**PREDICTOR, "canary": [canary]}), chosen=READY)
    splits = outcome.routes[0].groups[0].rules[0].splits
    assert [split.weight for split in splits] == [70, 30]


def test_a_knative_service_is_ready_as_its_first_revision() -> None:
    outcome = builders.reconcile(builders.service(PREDICTOR), mode="Knative", chosen=READY)
    assert outcome.status is not None
    component = outcome.status["components"]["predictor"]
    assert component["url"] == "http://iris-predictor.team-a.example.com"
    assert component["latestRolledoutRevision"] == "iris-predictor-00001"
    assert [host.name for host in outcome.routes[0].hosts()][:2] == [
        "iris.team-a.svc.cluster.local",
        "iris.team-a.svc",
    ]
    assert "iris.team-a.example.com" in [host.name for host in outcome.routes[0].hosts()]


def test_the_url_follows_knatives_own_names() -> None:
    domain = builders.configmap("config-domain", "knative-serving", {"models.org": ""})
    network = builders.configmap(
        "config-network",
        "knative-serving",
        {"domain-template": "{{.Name}}-{{.Namespace}}.{{.Domain}}"},
    )
    outcome = builders.reconcile(
        builders.service(PREDICTOR), domain, network, mode="Knative", chosen=READY
    )
    assert outcome.status is not None
    url = outcome.status["components"]["predictor"]["url"]
    assert url == "http://iris-predictor-team-a.models.org"


def test_observed_status_overrides_assumed_readiness() -> None:
    outcome = builders.reconcile(with_condition("False"), chosen=READY)
    assert builders.condition(outcome, "PredictorReady")["status"] == "False"
    assert outcome.routes == ()
    fresh = builders.settings(fresh=frozenset({ref_of(builders.service(PREDICTOR))}))
    again = builders.reconcile(with_condition("False"), chosen=fresh)
    assert builders.condition(again, "PredictorReady")["status"] == "True"


def test_nothing_is_assumed_of_a_cluster() -> None:
    """In a cluster, a Deployment without a status is not assumed to be ready."""
    runtime = builders.runtime("rt", builders.SKLEARN)
    ours = builders.reconcile(with_condition("True"), runtime)
    assert builders.condition(ours, "PredictorReady")["status"] == "False"
    beside = builders.settings(write=frozenset({"routes"}))
    theirs = builders.reconcile(with_condition("True"), runtime, chosen=beside)
    assert builders.condition(theirs, "PredictorReady")["status"] == "True"


def test_routes_use_the_ports_of_an_unmanaged_service() -> None:
    obj = with_condition("True")
    ports = [{"name": "http1", "port": 8081}, {"name": "grpc", "port": 9000}]
    stored = builders.owned("Service", "iris-predictor", spec={"ports": ports})
    runtime = builders.runtime("rt", builders.SKLEARN)
    beside = builders.settings(write=frozenset({"routes"}))
    rules = builders.reconcile(obj, runtime, stored, chosen=beside).routes[0].groups[0].rules
    assert [rule.splits[0].port for rule in rules] == [9000, 8081]


TAG = {"serving.kserve.io/enable-tag-routing": "true"}


def test_a_tag_that_makes_the_host_too_long_is_left_out() -> None:
    """Knative would otherwise fail to reconcile the whole Route."""
    name = "m" * 44
    obj = builders.service(PREDICTOR, name=name, annotations=TAG)
    network = builders.configmap(
        "config-network",
        "knative-serving",
        {"domain-template": "{{.Name}}-{{.Namespace}}.{{.Domain}}"},
    )
    outcome = builders.reconcile(obj, network, mode="Knative", chosen=READY)
    traffic = outcome.children[0].body["spec"]["traffic"]
    assert traffic == [{"latestRevision": True, "percent": 100}]
    finding = next(finding for finding in outcome.findings if finding.code == "IC3201")
    assert dict(finding.args)["length"] == len(f"latest-{name}-predictor-team-a")
    tagged = builders.reconcile(obj, mode="Knative", chosen=READY)
    assert tagged.children[0].body["spec"]["traffic"][0]["tag"] == "latest"
