"""`spec.tracing` reaches the servers of every component."""

import pytest

from tests.unit.sources.kserve.inferenceservice import builders
from tests.unit.sources.kserve.pods.builders import env

CUSTOM = {"containers": [{"name": "kserve-container", "image": "pre:1"}]}
ENDPOINT = "http://otel-collector:4317"


def render(spec, name="iris-predictor", *, runtime="rt", mode="Standard"):
    obj = builders.service({"predictor": {"model": builders.model()}, "tracing": {}, **spec})
    outcome = builders.reconcile(obj, builders.runtime(runtime, builders.SKLEARN), mode=mode)
    kind = "apps/Deployment" if mode == "Standard" else "serving.knative.dev/Service"
    return builders.child(outcome, kind, name)["spec"]["template"]["spec"]["containers"]


def test_an_empty_block_turns_tracing_on_with_defaults():
    (container,) = render({})
    assert {name: value for name, value in env(container).items() if isinstance(value, str)} == {
        "INFERENCE_SERVICE_NAME": "iris",
        "OTEL_SERVICE_NAME": "iris-predictor",
        "OTEL_EXPORTER_OTLP_ENDPOINT": ENDPOINT,
        "OTEL_TRACES_EXPORTER": "otlp",
        "OTEL_TRACES_SAMPLER": "parentbased_traceidratio",
        "OTEL_TRACES_SAMPLER_ARG": "0.05",
        "OTEL_RESOURCE_ATTRIBUTES": "k8s.namespace.name=team-a,"
        "k8s.node.name=$(OTEL_RESOURCE_ATTRIBUTES_NODE_NAME),"
        "k8s.pod.name=$(OTEL_RESOURCE_ATTRIBUTES_POD_NAME),isvc.name=iris,isvc.component=predictor",
    }


def test_a_variable_of_the_container_wins_and_a_sidecar_gets_none():
    model = builders.model(env=[{"name": "OTEL_TRACES_SAMPLER_ARG", "value": "1"}])
    others = [{"name": "transformer-container", "image": "t:1"}, {"name": "log", "image": "l:1"}]
    spec = {"predictor": {"model": model, "containers": others}, "tracing": {"samplerArg": "0.5"}}
    found = [env(container).get("OTEL_TRACES_SAMPLER_ARG") for container in render(spec)]
    assert found == ["1", "0.5", None]


@pytest.mark.parametrize("component", ["transformer", "explainer"])
def test_each_component_has_its_own_name(component):
    (container,) = render({component: CUSTOM}, f"iris-{component}")
    assert env(container)["OTEL_SERVICE_NAME"] == f"iris-{component}"


def test_a_canary_names_its_variant():
    canary = {"trafficPercent": 10, "predictor": {"name": "b", "model": builders.model()}}
    (container,) = render({"canary": [canary]}, "iris-b-predictor")
    assert env(container)["OTEL_RESOURCE_ATTRIBUTES"].endswith(",isvc.predictor.variant=b")


def test_a_knative_revision_does_not_need_the_downward_api():
    (container,) = render({}, mode="Knative")
    assert all("value" in variable for variable in container["env"])
    assert "$(" not in env(container)["OTEL_RESOURCE_ATTRIBUTES"]


def test_some_servers_get_their_own_settings():
    (vllm,) = render({}, runtime="kserve-vllmserver")
    assert vllm["args"] == ["--otlp-traces-endpoint", ENDPOINT, "--collect-detailed-traces", "all"]
    (triton,) = render({}, runtime="kserve-tritonserver")
    assert triton["args"][2:4] == ["--trace-config", f"opentelemetry,url={ENDPOINT}"]
    (mlserver,) = render({}, runtime="kserve-mlserver")
    assert env(mlserver)["MLSERVER_TRACING_SERVER"] == ENDPOINT
