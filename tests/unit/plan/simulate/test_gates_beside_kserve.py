"""Gates on an installation with only rollouts, which has no provider."""

from datetime import timedelta

import pytest

from ingressctl.api.formats.timestamps import parse_timestamp
from ingressctl.api.kserve import rollout_plans
from ingressctl.api.kserve.rollouts import RolloutState, start_step
from ingressctl.core import findings
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.reconcile.admission import decisions
from ingressctl.rollouts import gate_checks
from ingressctl.sources.kserve.rollouts import gate_metrics, scopes
from tests.unit.plan.simulate.rollout_states import PLAN
from tests.unit.plan.simulate.simulation import NOW, service

ERRORS, LATENCY = "{metric: error-rate, max: 0.01}", "{metric: latency, max: 1s}"
QUERY = """{name: own, max: 1, query: 'up{revision="${canary}"}'}"""
ENABLED = {"data": {"request-metrics-protocol": "prometheus"}}


def build_reader(ingress_class, version="1.21.0", data=None, istio=None, objects=(), **settings):
    def build_config(name, data):
        labels = {"app.kubernetes.io/version": version}
        metadata = {"namespace": "knative-serving", "name": name, "labels": labels}
        return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}

    network = {"ingress-class": f"{ingress_class}.ingress.networking.knative.dev"}
    configs = [build_config("config-network", network), build_config("config-observability", data)]
    configs.append(build_config("config-istio", istio))
    settings = Settings(write=frozenset({"rollouts"}), beside_kserve=True, **settings)
    return Reader(Snapshot.of([*configs, *objects]), settings, providers={})


def build_service(*gates):
    obj = service("Knative")
    obj["metadata"]["annotations"]["ingressctl.dev/rollout"] = f"{PLAN}gates: [{', '.join(gates)}]"
    return obj


def list_warnings(obj, reader):
    decision = decisions.review_rollout(obj, None, reader)
    assert not decision.errors
    return [findings.format_message(item) for item in decision.warnings if item.code == "IC7203"]


def add_series(obj, reader):
    plan = rollout_plans.parse(obj["metadata"]["annotations"]["ingressctl.dev/rollout"])
    names = {"namespace": "team-a", "name": "iris", "canary": "iris-2", "stable": "iris-1"}
    state = RolloutState(plan, start_step(plan, 1, "predictor", ""), names, True, None)
    state = gate_metrics.add_series(scopes.build(obj, reader), state, Outcome(), "")
    assert not state.wait
    return plan, state


def build_last_query(obj, reader):
    plan, state = add_series(obj, reader)
    return gate_checks.build_query(plan.gates[-1], state, NOW)


@pytest.mark.parametrize(
    ("ingress_class", "config", "gates", "selector"),
    [
        ("istio", {}, [ERRORS], r'destination_service=~"iris-2\\.team-a\\.svc'),
        ("kourier", {}, [ERRORS], '"team-a/iris-2([:_].*)?"'),
        ("contour", {}, [ERRORS], '"team-a_iris-2_[0-9]+"'),
        ("gateway-api", ENABLED, [LATENCY, ERRORS], 'pod=~"iris-2-deployment-.*"'),
        ("other", {"version": "1.18.1"}, [LATENCY, ERRORS], 'revision_name="iris-2"'),
        ("other", {}, [QUERY], 'up{revision="iris-2"}'),
    ],
)
def test_a_gate_finds_the_revision(ingress_class, config, gates, selector):
    obj, reader = build_service(*gates), build_reader(ingress_class, **config)
    assert list_warnings(obj, reader) == []
    assert selector in build_last_query(obj, reader)


@pytest.mark.parametrize(("config", "ending"), [(ENABLED, "/ 1"), ({"version": "1.17"}, "/ 1000")])
def test_the_latency_of_the_queue_proxy_is_in_seconds(config, ending):
    assert build_last_query(build_service(LATENCY), build_reader("other", **config)).endswith(
        ending
    )


@pytest.mark.parametrize(
    ("config", "gate", "problem"),
    [
        ({}, LATENCY, "does not know the metrics of the ingress class"),
        (ENABLED, ERRORS, "show a hanging model only as a latency"),
        (ENABLED, "{metric: latency, max: 10s}", "a latency of up to 10s"),
        ({"lacks_prometheus": True}, QUERY, "no --prometheus-url"),
        ({**ENABLED, "lacks_prometheus": True}, LATENCY, "no --prometheus-url"),
    ],
)
def test_admission_warns_of_a_gate_without_metrics(config, gate, problem):
    (warning,) = list_warnings(build_service(gate), build_reader("other", **config))
    assert problem in warning


EDGE = {"gateway.edge.public": "proxy.edge.svc.cluster.local"}
PROBED = "2024-01-01T00:00:00Z"
LOCAL = "istio-system/knative-local-gateway"


def build_ingress(ingress_class, local_host="", ready="True"):
    name = f"{ingress_class}.ingress.networking.knative.dev"
    metadata = {"namespace": "team-a", "name": "iris-predictor", "generation": 1}
    metadata["annotations"] = {"networking.knative.dev/ingress.class": name}
    status = {
        "observedGeneration": 1,
        "conditions": [{"type": "Ready", "status": ready, "lastTransitionTime": PROBED}],
        "privateLoadBalancer": {"ingress": [{"domainInternal": local_host}]},
    }
    kind = {"apiVersion": "networking.internal.knative.dev/v1alpha1", "kind": "Ingress"}
    return {**kind, "metadata": metadata, "status": status}


@pytest.mark.parametrize(
    ("ingress_class", "config", "gateways"),
    [
        ("istio", {}, ["istio-system/istio-ingressgateway", LOCAL]),
        ("istio", {"istio": EDGE}, ["edge/proxy", LOCAL]),
        ("istio", {"istio": {"gateway.a.b": "../secrets"}}, [LOCAL]),
        ("istio", {"istio": EDGE, "rollout_gateways": ("a/b",)}, ["a/b"]),
        ("kourier", {}, ["knative-serving/kourier-internal"]),
        (
            "kourier",
            {"objects": [build_ingress("kourier", "kourier-internal.edge.svc.cluster.local")]},
            ["edge/kourier-internal"],
        ),
        ("istio", {"lacks_prometheus": False}, []),
    ],
)
def test_only_the_installation_names_the_gateways_to_read(ingress_class, config, gateways):
    obj = build_service(ERRORS)
    reader = build_reader(ingress_class, **{"lacks_prometheus": True, **config})
    _, state = add_series(obj, reader)
    assert (list(map(str, state.gateways)), list_warnings(obj, reader)) == (gateways, [])
    assert all(gateway.proxy == ingress_class for gateway in state.gateways)


@pytest.mark.parametrize(("ready", "is_probed"), [("True", False), ("Unknown", True)])
def test_the_network_layer_probes_until_the_kingress_is_ready(ready, is_probed):
    reader = build_reader("istio", objects=[build_ingress("istio", ready=ready)])
    _, state = add_series(build_service(ERRORS), reader)
    probed = parse_timestamp(PROBED)
    assert state.is_probed_after(probed - timedelta(seconds=1))
    assert state.is_probed_after(probed) == is_probed


@pytest.mark.parametrize(("lacks_prometheus", "seconds"), [(True, 10), (False, 1)])
def test_a_plan_cannot_read_the_gateways_pods_every_second(lacks_prometheus, seconds):
    obj = build_service(ERRORS)
    plan = f"{{steps: [{{weight: 10}}], interval: 1s, gates: [{ERRORS}]}}"
    obj["metadata"]["annotations"]["ingressctl.dev/rollout"] = plan
    _, state = add_series(obj, build_reader("istio", lacks_prometheus=lacks_prometheus))
    assert state.plan.interval == timedelta(seconds=seconds)
