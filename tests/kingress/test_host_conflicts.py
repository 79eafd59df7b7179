"""A KIngress cannot take a host from another namespace."""

import pytest
import yaml

from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.kingress import builders
from tests.kingress.builders import kingress, rule, split
from tests.tls import Authority

OLD, NEW = ({"creationTimestamp": f"{year}-01-01T00:00:00Z"} for year in (2020, 2021))
SERVED = {
    "conditions": [{"type": "NetworkConfigured", "status": "True"}],
    "publicLoadBalancer": {"ingress": [{"domainInternal": "gateway.test"}]},
}


@pytest.fixture
def invoke(tmp_path):
    def invoke_with(objects, *args):
        (tmp_path / "input.yaml").write_text(yaml.safe_dump_all(objects))
        return run(*args, "-f", str(tmp_path / "input.yaml"), "--against", "none")

    return invoke_with


def build_service(namespace, meta):
    meta = {**meta, "annotations": {"serving.kserve.io/deploymentMode": "Standard"}}
    spec = {"predictor": {"containers": [{"name": "kserve-container", "image": "model"}]}}
    return inference_service(spec, name="iris", namespace=namespace, **meta)


@pytest.mark.parametrize(
    ("namespace", "compat", "loses"),
    [("team-b", "better", True), ("team-b", "kserve", False), ("team-a", "better", False)],
)
def test_host_of_an_inference_service(invoke, namespace, compat, loses):
    host = f"iris-{namespace}.example.com"
    obj = kingress("web", rule(host), ingress_class="kourier", meta=NEW)
    output = invoke([obj, build_service(namespace, OLD)], "check", "--compat", compat).out
    assert (f"host {host} belongs to InferenceService {namespace}/iris" in output) == loses


@pytest.mark.parametrize("is_serving", [True, False])
def test_older_kingress_keeps_only_a_host_that_it_serves(invoke, is_serving):
    host = "iris-team-b.example.com"
    obj = kingress("web", rule(host), ingress_class="kourier", meta=OLD)
    if is_serving:
        obj["status"] = SERVED
    service = {**build_service("team-b", NEW), "status": {"url": f"http://{host}"}}
    assert ("IC2503" in invoke([obj, service], "check").out) != is_serving


@pytest.mark.parametrize(("compat", "yields"), [("better", True), ("kserve", False)])
def test_new_inference_service_yields_to_a_serving_kingress(invoke, compat, yields):
    obj = kingress("web", rule("iris-team-b.example.com"), ingress_class="kourier", meta=OLD)
    obj["status"] = SERVED
    output = invoke([obj, build_service("team-b", NEW)], "check", "--compat", compat).out
    assert ("IC2101" in output and "KIngress team-a/web" in output) == yields


def test_tls_entry_cannot_name_the_host_of_another_namespace(invoke):
    splits = [split(serviceNamespace="team-b")]
    holder = kingress("shop", rule("shop.test", splits=splits), meta={"namespace": "team-b"})
    obj = kingress("web", rule("web.test"), tls=builders.tls("web.test", "shop.test"))
    secret = Authority().issue_secret("team-a", "web-tls", "web.test")
    result = invoke([holder, obj, secret], "render")
    (gateway,) = (item for item in yaml.safe_load(result.out)["items"] if item["kind"] == "Gateway")
    assert [server["hosts"] for server in gateway["spec"]["servers"]] == [["web.test"]]
    assert "host shop.test belongs to KIngress team-b/shop" in result.err


def test_bad_secret_has_the_documented_reason_on_istio(invoke):
    secret = Authority().issue_secret("team-a", "web-tls", "web.test")
    secret["data"]["tls.key"] = secret["data"]["tls.crt"]
    obj = kingress("web", rule("web.test"), tls=builders.tls("web.test"))
    assert "SecretInvalid" in invoke([obj, secret], "get", "kingress", "-A").out
