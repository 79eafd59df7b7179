"""The commands on KServe with Kourier, in a cluster that has nothing of Istio."""

import json
from functools import cache

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import kind_of, ref_of
from ingressctl.core.kinds import KNATIVE_INGRESS
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.probe.addresses import Address, Gateway
from ingressctl.plan.simulate import engine
from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.cli.objects import POD, build
from tests.unit.plan.checks import objects
from tests.unit.plan.checks.findings import NOW
from tests.unit.plan.installation.objects import controller, deployment

URL = "http://oak-predictor.lab.example.com/"
SERVICE = inference_service({"predictor": POD}, name="oak", namespace="lab")
KSERVE = deployment("manager", {"control-plane": "kserve-controller-manager"}, namespace="kserve")
ROLLOUTS = controller("--beside=kserve", "--write=rollouts")


def build_knative_config(name, data):
    metadata = {"name": name, "namespace": "knative-serving"}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}


CONFIG = (
    objects.config(disableIstioVirtualHost=True),
    build_knative_config(
        "config-network", {"ingress-class": "kourier.ingress.networking.knative.dev"}
    ),
    build_knative_config("config-domain", {"example.com": ""}),
)


@cache
def build_cluster():
    """Return the objects of a running service, with the KIngress that Kourier serves."""
    settings = Settings(write=frozenset({"routes", "workloads", "serving"}), assume="ready")
    found = list(engine.run(Snapshot.of((*CONFIG, SERVICE)), settings, now=NOW).snapshot)
    assert any(kind_of(obj) == KNATIVE_INGRESS for obj in found)
    return found


@pytest.fixture(params=[(), (ROLLOUTS,)], ids=["KServe alone", "rollouts"])
def invoke(request, tmp_path):
    def run_command(*words, patch=None, stdin=b""):
        stored = [
            apply_merge_patch(obj, patch) if patch and ref_of(obj) == ref_of(SERVICE) else obj
            for obj in build_cluster()
        ]
        stored += (
            apply_merge_patch(obj, {"metadata": {"uid": "1"}}) for obj in (KSERVE, *request.param)
        )
        (tmp_path / "dump.json").write_text("\n".join(map(json.dumps, stored)))
        result = run(*words, "-n", "lab", "--against", tmp_path / "dump.json", stdin=stdin)
        assert "istio" not in (result.out + result.err).replace(str(tmp_path), "").lower()
        return " ".join(result.out.split())

    return run_command


def test_explain_follows_kouriers_routes(invoke):
    text = invoke("explain", URL)
    assert "at Kourier's public gateway" in text
    assert "100 % oak-predictor-00001" in text


def test_get_lists_them(invoke):
    assert "oak-predictor.lab.example.com /* oak-predictor-00001:80 100" in invoke("get", "routes")


def test_describe_shows_the_way_in(invoke):
    assert f"From outside the cluster: {URL} no key" in invoke("describe", "isvc/oak")


def test_kourier_demands_no_key(invoke):
    keys = {"metadata": {"annotations": {"ingressctl.dev/api-keys": "keys"}}}
    assert f"{URL} no key" in invoke("describe", "isvc/oak", patch=keys)


def test_preview_shows_where_the_traffic_moves(invoke):
    model = {"containers": [{"name": "kserve-container", "image": "registry.example/oak:2"}]}
    stdin = json.dumps({**SERVICE, "spec": {"predictor": model}}).encode()
    text = invoke("preview", "-f-", "-ohuman", stdin=stdin)
    assert "oak-predictor-00002 0% -> 100%" in text


def test_probe_names_kouriers_service():
    service = ref_of(build("v1", "Service", "kourier", {}, namespace="kourier-system"))
    gateway = Gateway("knative-serving/knative-ingress-gateway", "envoy")
    address = Address("192.0.2.1", (gateway,), service=service)
    assert address.title == "gateway kourier-system/kourier at 192.0.2.1"
    assert address.has_gateway("kourier-system/kourier")


def test_a_published_host_without_a_route_is_not_blamed_on_istio(api, tmp_path):
    """KServe publishes it unless disableIstioVirtualHost is set, even without Istio's CRDs."""
    stored = (objects.config(), *CONFIG[1:], KSERVE)
    api.manifests += (apply_merge_patch(obj, {"metadata": {"uid": "1"}}) for obj in stored)
    api.groups += ("serving.knative.dev", "networking.internal.knative.dev")
    flags = ("-f-", "--kubeconfig", api.kubeconfig(tmp_path / "config"))
    result = run("check", *flags, stdin=json.dumps(SERVICE).encode())
    assert "Knative's ingress class kourier routes only the hosts of the components" in result.out
    assert "istio" not in result.out.replace("disableIstioVirtualHost", "").lower()
