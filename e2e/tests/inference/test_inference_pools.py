"""Provoke each failure of a pool on Istio, see `check` name it, and follow its advice.

A 200 does not show that the right picker ran. A request counts as picked only if it arrives at the
pod that the picker named in its header.
"""

import json
import urllib.error
import urllib.request

import openai
import pytest

from e2e.addons import chart, inference_pools, istio_mesh, manifests
from e2e.addons.inference_pools import NAMESPACE
from e2e.bed import bed as beds
from e2e.bed import poll
from e2e.bed.kubectl import KubectlError
from e2e.terminal import ROOT, Terminal, read_commands
from tests import llm_manifests as m

PARTS = (beds.CONTROLLERS,)

PAGE = ROOT / "docs" / "guides" / "llm-services.md"
MODEL_HOST = "models.example.com"
DESTINATION = "x-gateway-destination-endpoint"
REQUESTS = 20
INSTALL = """
kubectl apply --server-side -f crds/
helm install ingressctl templates/chart -n ingressctl --create-namespace --set replicas=1 \\
    -f templates/chart/values/istio.yaml --set image.repository=registry.example.com/ingressctl
"""


def build_route(name, *backends, **rule):
    return m.route(name, *backends, parent="lab/inner", **rule)


def build_model(name):
    picker = f"{name}-epp"
    return [
        inference_pools.build_servers(name, {"app": name}),
        inference_pools.build_picker(picker, {"app": picker}, name),
        *(m.service(picker, 9002), m.pool(name), m.destination_rule(picker), build_route(name)),
    ]


class Lab:
    def __init__(self, bed):
        self.bed, self.shell = bed, Terminal(bed)

    def get(self, *words):
        return json.loads(self.bed.kubectl("get", *words, "-n", NAMESPACE, "-o=json"))

    def apply(self, *objects):
        manifests.apply(self.bed, objects)

    def wait_for_pods(self):
        manifests.wait_for_deployments(self.bed, NAMESPACE)

    def sample(self, prefix, address="", **headers):
        """Return the outcomes of some requests: a status, "unpicked" or the picked pod's model."""
        address = address or self.get("service", "inner-istio")["spec"]["clusterIP"]
        pods = {
            item["metadata"]["name"]: item["status"].get("podIP")
            for item in self.get("pods")["items"]
        }
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        body = json.dumps({"model": "tiny", "prompt": "hello"}).encode()
        headers = {"Content-Type": "application/json", **headers}
        request = urllib.request.Request(f"http://{address}{prefix}/v1/completions", body, headers)
        outcomes = set()
        for _ in range(REQUESTS):
            try:
                with opener.open(request, timeout=15) as response:
                    echo = json.load(response)
            except urllib.error.HTTPError as error:
                with error:
                    outcomes.add(error.code)
            except OSError as error:
                return {repr(error)}
            else:
                is_picked = echo["headers"].get(DESTINATION) == f"{pods.get(echo['pod'])}:8000"
                outcomes.add(echo["version"] if is_picked else "unpicked")
        return outcomes

    def expect(self, prefix, *outcomes, optional=(), **options):
        """Wait until a whole sample has exactly these outcomes, apart from the optional ones."""
        seen = []

        def is_reached():
            seen[:] = [self.sample(prefix, **options)]
            return seen[0] - set(optional) == set(outcomes)

        try:
            poll.until(f"{outcomes} at {prefix}", is_reached, seconds=90, interval=1)
        except poll.WaitTimeoutError:
            pytest.fail(f"{prefix} has the outcomes {seen}, and not {outcomes}")

    def list_problems(self):
        """Return the advice for each problem of a pool or an LLMInferenceService, by code."""
        found = (item for item in self.shell.check() if item["level"] != "info")
        return {item["code"]: item["help"] for item in found if item["code"].startswith("IC82")}

    def expect_health(self, *names):
        for name in names:
            self.expect(f"/{name}", name)
        assert self.list_problems() == {}


@pytest.fixture(scope="module")
def lab(bed, pods):
    inference_pools.install(bed)
    lab = Lab(bed)
    lab.apply(m.private_gateway(), *build_model("chat"), *build_model("code"))
    bed.kubectl("wait", "deployment/inner-istio", "-n", NAMESPACE, "--for=create", "--timeout=60s")
    lab.wait_for_pods()

    lab.expect("/chat", 500)
    assert inference_pools.ISTIO_FLAG in lab.list_problems()["IC8215"]
    inference_pools.enable_pools(bed)
    # The new istiod serves pools at once, but updates the status only when it has become leader.
    accepted = "--for=jsonpath={.status.parents[0].conditions[?(@.type=='Accepted')].status}=True"
    bed.kubectl("wait", "inferencepools", "--all", "-n", NAMESPACE, accepted, "--timeout=100s")
    return lab


def test_pools_work_once_istio_has_its_flag(lab):
    lab.expect_health("chat", "code")
    trace = lab.shell.run("ingressctl explain http://any.example.com/chat/v1/completions")
    assert "pods of Deployment lab/chat, port 8000, picked by Service lab/chat-epp" in trace


@pytest.mark.parametrize(
    ("broken", "outcome", "code", "advice"),
    [
        (m.pool(app="vllm"), 503, "IC8211", "app=chat"),
        (m.pool(picker_name="epp", failureMode="FailOpen"), "unpicked", "IC8212", "correct"),
        (m.pool(picker_port={"number": 9003}), 500, "IC8212", "the Service has 9002"),
        (m.pool(picker_name="code-epp"), "unpicked", "IC8214", "a picker for each pool"),
    ],
    ids=["selector", "picker name", "picker port", "picker of another pool"],
)
def test_a_mistake_in_the_pool(lab, broken, outcome, code, advice):
    lab.apply(broken)
    try:
        lab.expect("/chat", outcome)
        assert advice in lab.list_problems()[code]
    finally:
        lab.apply(m.pool())
    lab.expect_health("chat")


def test_a_picker_with_tls_needs_a_destination_rule(lab):
    lab.bed.kubectl("delete", "destinationrule", "chat-epp", "-n", NAMESPACE)
    lab.expect("/chat", 500)
    assert "--secure-serving=false" in lab.list_problems()["IC8213"]

    flag = "--secure-serving=false"
    lab.apply(inference_pools.build_picker("chat-epp", {"app": "chat-epp"}, "chat", flag))
    lab.wait_for_pods()
    lab.expect_health("chat")

    lab.apply(m.destination_rule())
    lab.expect("/chat", 500)
    assert "remove the tls setting" in lab.list_problems()["IC8213"]
    lab.apply(*build_model("chat"))
    lab.wait_for_pods()
    lab.expect_health("chat")


def test_two_pools_in_a_rule_share_the_last_picker(lab):
    lab.apply(build_route("chat", m.to_pool("chat"), m.to_pool("code")))
    lab.expect("/chat", "unpicked", "code")
    assert "only one backend" in lab.list_problems()["IC8214"]
    lab.apply(build_route("chat", m.to_pool("chat"), m.to_pool("code", 0)))
    lab.expect_health("chat")


def test_an_empty_pool_takes_down_a_route_with_the_same_rule_name(lab):
    lab.apply(build_route("chat", rule_name="v1"), build_route("code", rule_name="v1"))
    lab.apply(inference_pools.build_servers("code", {"app": "code"}, replicas=0))
    lab.expect("/chat", 503)
    assert lab.list_problems().keys() == {"IC8211", "IC8214"}
    lab.apply(build_route("chat"), build_route("code"))
    lab.expect("/chat", "chat")
    lab.apply(*build_model("code"))
    lab.expect_health("chat", "code")


def deploy_service(lab, service):
    """Store a service, and the objects that KServe would create for it."""
    lab.apply(service)
    children = m.predict_children(lab.get("llminferenceservice", "poet"), m.private_gateway())
    selectors = {child["metadata"]["name"]: child["spec"].get("selector") for child in children}
    servers, pickers = selectors["poet-kserve-workload-svc"], selectors["poet-epp-service"]
    lab.apply(
        *children,
        inference_pools.build_servers("poet-kserve", servers),
        inference_pools.build_picker(
            "poet-kserve-router-scheduler", pickers, "poet-inference-pool"
        ),
    )
    lab.wait_for_pods()
    return children


@pytest.fixture(scope="module")
def poet(lab):
    """Provide the route of the manual's service, with the DestinationRule that `check` asks for."""
    key = "the-key-of-alice-0123456789"
    service = m.member("poet", adapters=["sql"], api_keys="keys")
    lab.apply(m.keys(key=key))
    children = deploy_service(lab, service)
    lab.expect("/lab/poet", 500, optional=["unpicked"])  # KServe's pools have FailOpen
    assert "poet-epp-service.lab.svc.cluster.local" in lab.list_problems()["IC8213"]
    lab.apply(m.destination_rule("poet-epp-service"))
    lab.expect("/lab/poet", "poet-kserve")
    return next(child for child in children if child["kind"] == "HTTPRoute"), key


def test_the_api_server_refuses_the_matches_of_an_eighth_adapter(lab, poet):
    route = json.loads(json.dumps(poet[0]))
    rule = next(rule for rule in route["spec"]["rules"] if rule["name"] == "v1-model-routing")
    rule["matches"] = rule["matches"][:8] * 9
    with pytest.raises(KubectlError, match="at most 64"):
        lab.apply(route)
    (lab.shell.folder / "poet.json").write_text(json.dumps(m.member("poet", adapters="abcdefgh")))
    output = lab.shell.run("ingressctl check -f poet.json -o json --exit-zero")
    found = json.loads(output)["introduced"]
    assert any(item["code"] == "IC8201" and "72 items" in item["message"] for item in found), found


def test_the_openai_client_streams_through_the_model_host(lab, poet):
    bed, key = lab.bed, poet[1]
    istio_mesh.install_gateway(bed, istio_mesh.GATEWAY)
    address = manifests.expose(bed, istio_mesh.NAMESPACE, istio_mesh.GATEWAY)
    lab.shell.run(INSTALL)
    chart.wait_for_release(bed)
    lab.shell.add_values("Publish at the model host", PAGE)
    script, _ = read_commands("Publish at the model host", PAGE)
    lab.shell.run(script.rstrip() + " --set gateway.replicas=1,gateway.workers=1")
    chart.wait_for_release(bed)
    options = {"address": address, "Host": MODEL_HOST, "x-api-key": key}
    lab.expect("", "poet-kserve", **options)

    def stream(api_key):
        http = openai.DefaultHttpxClient(trust_env=False)
        url, headers = f"http://{address}/v1", {"Host": MODEL_HOST}
        with openai.OpenAI(
            base_url=url, api_key=api_key, max_retries=0, default_headers=headers, http_client=http
        ) as client:
            messages = [{"role": "user", "content": "hello"}]
            chunks = client.chat.completions.create(model="sql", messages=messages, stream=True)
            return [chunk.choices[0].delta.content for chunk in chunks]

    assert stream(key) == list("poet-kserve")
    with pytest.raises(openai.AuthenticationError):
        stream("wrong")
    lab.expect("", 401, address=address, Host=MODEL_HOST)
    assert lab.list_problems() == {}
    trace = lab.shell.run(
        f"ingressctl explain http://{MODEL_HOST}/v1/completions -H 'x-api-key: {key}'"
        """ -d '{"model": "tiny"}'"""
    )
    assert "picked by Service lab/poet-epp-service" in trace, trace

    annotation = "networking.istio.io/service-type=NodePort"
    bed.kubectl("annotate", "gtw", "inner", "-n", NAMESPACE, "--overwrite", annotation)
    lab.expect("", 404, **options)
    assert "ClusterIP" in lab.list_problems()["IC8221"]
    chart.check_controllers(bed)
