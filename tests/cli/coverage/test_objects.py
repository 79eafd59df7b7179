"""Each changed object is evaluated, irrelevant, or reported as not checked."""

import json

import pytest
import yaml

from tests import tiers
from tests.cli.cli_runner import run
from tests.cli.coverage import repository
from tests.cli.coverage.repository import GATE, list_unchecked
from tests.cli.repository.files import commit, needs_kustomize, obj, write

ISTIO, ENVOY = "networking.istio.io/v1", "gateway.envoyproxy.io/v1alpha1"
MODEL_PODS = {"matchLabels": {"serving.kserve.io/inferenceservice": "elm"}}
SHOP_PODS = {"matchLabels": {"app": "shop"}}


def target(kind, name):
    return {"targetRefs": [{"group": "gateway.networking.k8s.io", "kind": kind, "name": name}]}


def add(version, kind, namespace="lab", **spec):
    return obj(version, kind, "new", namespace, spec=spec)


@pytest.mark.parametrize(
    "added",
    tiers.sample(
        [
            add("kuadrant.io/v1", "AuthPolicy", **target("HTTPRoute", "api")),
            add("kuadrant.io/v1", "RateLimitPolicy", "edge", **target("Gateway", "public")),
            add("kuadrant.io/v1", "AuthPolicy", **target("HTTPRoute", "elm-predictor")),
            add(ENVOY, "ClientTrafficPolicy", "edge", **target("Gateway", "public"), http3={}),
            add("security.istio.io/v1", "AuthorizationPolicy", selector=MODEL_PODS, rules=[{}]),
            add(ISTIO, "Sidecar", egress=[{"hosts": ["./*"]}]),
            add(ISTIO, "EnvoyFilter", "istio-system", configPatches=[{"applyTo": "CLUSTER"}]),
            add("cilium.io/v2", "CiliumNetworkPolicy", endpointSelector=MODEL_PODS),
            add("getambassador.io/v3alpha1", "Mapping", "other", service="elm-predictor.lab:80"),
            add("serving.kserve.io/v1alpha1", "TrainedModel", inferenceService="elm"),
        ]
    ),
    ids=lambda item: item["kind"],
)
def test_an_unread_object_that_is_related_to_a_model_is_not_checked(added):
    repository.start()
    write({"new.yaml": added})
    (message,) = list_unchecked()
    assert "new.yaml" in message
    assert added["kind"] in message
    commit()
    assert list_unchecked() == []
    write({"new.yaml": ""})
    assert "new.yaml" in list_unchecked()[0]


@pytest.mark.parametrize(
    ("namespace", "host", "is_related"),
    tiers.sample(
        [
            ("istio-system", "*.local", True),
            ("lab", "*", True),
            ("lab", "*.svc.example.internal", True),
            ("istio-system", "*.lab.svc.cluster.local", True),
            ("istio-system", "*.billing.svc.cluster.local", False),
            ("lab", "*.example.com", False),
            ("billing", "*.local", False),
        ],
        2,
    ),
)
def test_a_wildcard_host_is_related_if_it_includes_a_model(namespace, host, is_related):
    repository.start()
    policy = {"connectionPool": {"http": {"http2MaxRequests": 1}}}
    write({"new.yaml": add(ISTIO, "DestinationRule", namespace, host=host, trafficPolicy=policy)})
    assert ["connectionPool" in text for text in list_unchecked()] == [True] * is_related


def test_other_applications_stay_silent():
    repository.start()
    others = (
        add("kuadrant.io/v1", "AuthPolicy", **target("HTTPRoute", "shop")),
        add("security.istio.io/v1", "AuthorizationPolicy", selector=SHOP_PODS, rules=[{}]),
        add(ISTIO, "Sidecar", "billing", egress=[{"hosts": ["./*"]}]),
        add(ISTIO, "DestinationRule", host="shop", trafficPolicy={"tls": {"mode": "SIMPLE"}}),
        add("postgresql.cnpg.io/v1", "Cluster", instances=3),
        add("policy/v1", "PodDisruptionBudget", selector=MODEL_PODS),
        add("keda.sh/v1alpha1", "ScaledObject", scaleTargetRef={"name": "elm-predictor"}),
        add("batch/v1", "CronJob", url="http://elm-predictor.lab"),
        obj("v1", "ConfigMap", "shop", "lab", data={"model": "http://elm-predictor.lab"}),
        obj("v1", "Secret", "shop", "lab", stringData={"password": "x"}),
    )
    write({"new.yaml": others})
    done = run("check", *GATE)
    assert (done.code, "not checked" in done.out) == (0, False), done.out


@pytest.mark.parametrize(
    ("key", "field", "name", "is_checked"),
    tiers.sample(
        [
            ("Ingress/legacy", "annotations", "nginx.ingress.kubernetes.io/auth-url", False),
            (
                "Ingress/legacy",
                "annotations",
                "nginx.ingress.kubernetes.io/proxy-send-timeout",
                True,
            ),
            ("HTTPRoute/api", "annotations", "konghq.com/plugins", False),
            ("HTTPRoute/api", "annotations", "argocd.argoproj.io/sync-wave", True),
            ("HTTPRoute/api", "labels", "example.org/tier", True),
            ("HTTPRoute/shop", "annotations", "konghq.com/plugins", True),
            ("InferenceService/elm", "annotations", "security.opendatahub.io/enable-auth", False),
            ("InferenceService/elm", "annotations", "argocd.argoproj.io/hook", False),
            ("InferenceService/elm", "annotations", "k8s.v1.cni.cncf.io/networks", False),
            ("InferenceService/elm", "annotations", "prometheus.io/port", True),
            ("Namespace/lab", "labels", "istio.io/use-waypoint", False),
        ],
        3,
    ),
)
def test_labels_and_annotations(key, field, name, is_checked):
    objects = repository.start()
    objects[key]["metadata"].setdefault(field, {})[name] = "600"
    repository.save(objects)
    assert [name in text for text in list_unchecked()] == ([] if is_checked else [True])


def test_removing_the_label_that_creates_an_openshift_route_is_not_checked():
    objects = repository.load()
    objects["InferenceService/elm"]["metadata"]["labels"] = {
        "networking.kserve.io/visibility": "exposed"
    }
    repository.save(objects)
    commit()
    repository.save(repository.load())
    assert "networking.kserve.io/visibility" in list_unchecked()[0]


@pytest.mark.slow
def test_an_unread_field_counts_only_if_it_changes_or_moves():
    objects = repository.start()
    rules = objects["VirtualService/front"]["spec"]["http"]
    rules.insert(0, {"match": [{"uri": {"prefix": "/v2"}}], "route": rules[0]["route"]})
    repository.save(objects)
    assert list_unchecked() == []
    commit()
    rules[0]["fault"] = rules[1].pop("fault")
    repository.save(objects)
    assert "spec.http.fault" in list_unchecked()[0]


def test_renaming_a_route_detaches_its_policy():
    objects = repository.start()
    objects["HTTPRoute/api"]["metadata"]["name"] = "api-v2"
    repository.save(objects)
    assert any("BackendTrafficPolicy lab/limit still refers" in item for item in list_unchecked())


def test_a_reference_to_something_outside_the_files_is_not_checked():
    objects = repository.start()
    objects["Ingress/legacy"]["spec"]["ingressClassName"] = "ngnix"
    repository.save(objects)
    assert "IngressClass ngnix" in list_unchecked()[0]


def test_a_changed_key_is_reported_without_its_value():
    objects = repository.load()
    objects["InferenceService/elm"]["metadata"]["annotations"]["ingressctl.dev/api-keys"] = "keys"
    write({"keys.yaml": obj("v1", "Secret", "keys", "lab", stringData={"app": "old-value"})})
    repository.save(objects)
    commit()
    write({"keys.yaml": obj("v1", "Secret", "keys", "lab", stringData={"app": "new-value"})})
    (message,) = list_unchecked()
    assert "stringData of Secret" in message
    assert "-value" not in message


@pytest.mark.slow
def test_one_warning_per_cause_names_the_files_that_are_not_suppressed():
    repository.start()
    for name in "abc":
        policy = add("kuadrant.io/v1", "AuthPolicy", **target("HTTPRoute", "api"))
        policy["metadata"]["name"] = name
        if name == "c":
            policy["metadata"]["annotations"] = {"ingressctl.dev/ignore": "IC1701"}
        write({f"{name}.yaml": policy})
    assert ["a.yaml, b.yaml is" in text for text in list_unchecked()] == [True]
    assert "to b.yaml is" in list_unchecked("--ignore", "IC1701=AuthPolicy/lab/a")[0]
    assert "; some changes are not checked\n" in run("check", *GATE).out
    done = run("check", *GATE, "--ignore", "IC1701")
    assert (done.code, "not checked" in done.out) == (0, False)


@pytest.mark.slow
@needs_kustomize
def test_a_kustomization_without_routes_is_built_if_it_changes():
    policy = add("kuadrant.io/v1", "AuthPolicy", **target("HTTPRoute", "api"))
    content = {"resources": ["policy.yaml"], "namePrefix": "ml-"}
    repository.start({"auth/kustomization.yaml": content, "auth/policy.yaml": policy})
    assert list_unchecked() == []
    policy["spec"]["rules"] = {"authentication": {}}
    write({"auth/policy.yaml": policy})
    assert "auth/policy.yaml" in list_unchecked()[0]


def test_a_policy_that_a_copy_of_the_baseline_directory_lacks_is_not_checked():
    objects = repository.load()
    write({"old/all.yaml": tuple(objects.values())})
    del objects["BackendTrafficPolicy/limit"]
    write({"new/all.yaml": tuple(objects.values()), "model.yaml": objects["InferenceService/elm"]})
    done = run("check", "-f", "new", "--against", "old", "--prune", "-o", "json")
    assert (
        "lacks BackendTrafficPolicy lab/limit" in json.loads(done.out)["introduced"][0]["message"]
    )
    assert "IC1701" not in run("check", "-f", "model.yaml", "--against", "old").out


def test_the_defaults_of_a_cluster_are_no_change():
    objects = repository.load()
    live = yaml.safe_load(yaml.safe_dump(objects))
    for key, item in live.items():
        item["metadata"]["uid"] = key
    live["Gateway/public"]["spec"]["addresses"][0]["type"] = "IPAddress"
    live["Ingress/legacy"]["metadata"]["annotations"]["field.cattle.io/publicEndpoints"] = "[]"
    write({"dump/all.yaml": tuple(live.values()), "new/all.yaml": tuple(objects.values())})
    assert "IC1701" not in run("check", "-f", "new", "--against", "dump").out
    del objects["VirtualService/front"]["spec"]["http"][0]["fault"]
    write({"new/all.yaml": tuple(objects.values())})
    assert "spec.http.fault" in run("check", "-f", "new", "--against", "dump").out


@pytest.mark.parametrize(
    ("selector", "is_reported"),
    tiers.sample(
        [
            ({"matchLabels": {"tier": "gold"}}, True),
            ({"matchLabels": {"tier": "gold", "component": "predictor"}}, True),
            (
                {"matchExpressions": [{"key": "tier", "operator": "NotIn", "values": ["gold"]}]},
                True,
            ),
            ({"matchExpressions": [{"key": "tier", "operator": "Exists"}]}, False),
            ({"matchLabels": {"tier": "gold", "team": "other"}}, False),
        ],
        2,
    ),
)
@pytest.mark.parametrize("key", tiers.sample(["InferenceService/elm", "HTTPRoute/api"]))
def test_a_label_that_a_policy_selects_by_is_not_checked(key, selector, is_reported):
    policy = add("example.org/v1", "LoginPolicy", targetSelectors=[selector])
    objects = repository.load()
    write({"policy.yaml": policy})
    objects[key]["metadata"]["labels"] = {"tier": "gold", "team": "ml"}
    repository.save(objects)
    commit()
    objects[key]["metadata"]["labels"]["tier"] = "free"
    repository.save(objects)
    assert any("LoginPolicy" in text for text in list_unchecked()) == is_reported
