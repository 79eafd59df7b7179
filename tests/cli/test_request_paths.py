"""Ports, protocols, timeouts and configuration between a client and the model server."""

import json

import pytest
import yaml

from tests.cli.cli_runner import run
from tests.cli.traced_services import DOMAINS, MODEL, PRIVATE, build, config, service
from tests.cli.traffic_reports import virtual_service

H2C, HTTP = {"name": "h2c", "containerPort": 9000}, {"name": "http", "containerPort": 8080}
CHAT = {"modelFormat": {"name": "huggingface"}, "storageUri": "hf://acme/chat"}
GRPC_CALL = ("/a.B/Infer", "-H", "content-type: application/grpc")

modes = pytest.mark.parametrize("mode", DOMAINS)


def server(*args, name="kserve-container", **fields):
    return {"name": name, "image": "server:1", "args": list(args), **fields}


def collocated(*args):
    return server(*args, name="transformer-container", ports=[{"containerPort": 8085}])


def model(mode="Standard", **spec):
    return service(mode) | {"spec": {"predictor": {"model": MODEL}, **spec}}


def invoke(objects, *args):
    text = yaml.safe_dump_all(objects).encode()
    return run(*args, "-f", "-", "--against", "none", "--provider", "istio", stdin=text).out


def list_problems(*objects):
    return [
        line
        for line in invoke(objects, "check", "--setup=routes").splitlines()
        if line.startswith(("warning", "error"))
    ]


def assert_problem(expected, *objects):
    problems = list_problems(*objects)
    assert [expected in line for line in problems] == ([True] if expected else []), problems


def list_hints(objects, url, *flags):
    return json.loads(invoke(objects, "explain", url, *flags, "-o", "json"))["hints"]


@pytest.mark.parametrize(
    ("predictor", "expected"),
    [
        ({"model": MODEL, "containers": [collocated("--predictor_host=localhost:8080")]}, ""),
        (
            {"model": MODEL, "containers": [collocated("--predictor_host", "localhost:8085")]},
            "own port",
        ),
        (
            {"model": MODEL, "containers": [collocated("--predictor_host=localhost:7000")]},
            "misses the predictor",
        ),
        ({"containers": [server(), collocated("--predictor_host=localhost:7000")]}, ""),
        ({"containers": [server("--http_port", "8085"), collocated()]}, "both listen on port 8085"),
        (
            {"containers": [server("--grpc_port=8081", ports=[H2C])]},
            "gRPC requests go to port 9000",
        ),
        ({"containers": [server("--http_port=8080", "--grpc_port=9000", ports=[H2C])]}, ""),
        ({"containers": [server(ports=[H2C, HTTP])], "batcher": {}}, "REST requests bypass"),
        ({"containers": [server(ports=[HTTP, H2C])], "batcher": {}}, ""),
    ],
)
def test_the_ports_of_a_pod(predictor, expected):
    assert_problem(expected, model(predictor=predictor))


@pytest.mark.parametrize(
    ("protocol", "port", "expected"),
    [("grpc-v2", HTTP, "no gRPC port"), ("v2", H2C, "only a gRPC port"), ("grpc-v2", H2C, "")],
)
def test_a_transformer_speaks_the_protocol_of_its_predictor(protocol, port, expected):
    transformer = {"containers": [server(f"--predictor_protocol={protocol}")]}
    assert_problem(
        expected, model(predictor={"containers": [server(ports=[port])]}, transformer=transformer)
    )


@modes
@pytest.mark.parametrize(
    ("port", "call", "expected"),
    [
        (HTTP | {"name": "http1"}, GRPC_CALL, "HTTP/1.1"),  # Knative rejects the name http
        (H2C, GRPC_CALL, ""),
        (H2C, ("/v2/models/churn/infer",), "the gRPC port"),
    ],
)
def test_a_request_in_the_wrong_protocol(mode, port, call, expected):
    obj = model(mode, predictor={"model": MODEL | {"ports": [port]}})
    causes = list_hints([obj], f"http://churn{DOMAINS[mode]}{call[0]}", *call[1:])[::2]
    assert [expected in cause for cause in causes] == ([True] if expected else [])


@modes
@pytest.mark.parametrize("caller", ["transformer", "explainer"])
def test_a_caller_needs_the_timeout_of_its_predictor(mode, caller):
    obj = model(
        mode, predictor={"model": MODEL, "timeout": 500}, **{caller: {"containers": [server()]}}
    )
    assert_problem(f"requests to the {caller} end after", obj)
    obj["spec"][caller]["timeout"] = 500
    assert_problem("", obj)


@modes
def test_a_graph_needs_the_timeout_of_its_steps(mode):
    obj = model(mode, predictor={"model": MODEL, "timeout": 500})
    spec = {
        "timeout": 30,
        "nodes": {"root": {"routerType": "Sequence", "steps": [{"serviceName": "churn"}]}},
    }
    graph = build(
        "serving.kserve.io/v1alpha1",
        "InferenceGraph",
        "flow",
        annotations=obj["metadata"]["annotations"],
        spec=spec,
    )
    assert_problem("requests to the graph end after 30s", obj, graph)


@pytest.mark.parametrize(
    ("prefix", "fields", "expected"),
    [
        ("/v1/chat", {}, "IC3613"),
        ("/openai", {}, ""),
        ("/v1/chat", {"env": [{"name": "KSERVE_OPENAI_ROUTE_PREFIX", "value": ""}]}, ""),
        ("/v1/chat", {"image": "vllm/vllm-openai:1"}, ""),
    ],
)
def test_a_route_to_the_openai_api_needs_its_prefix(prefix, fields, expected):
    route = virtual_service(
        "api", "api.org", prefix=prefix, backend="churn-predictor.growth.svc.cluster.local"
    )
    assert_problem(expected, model(predictor={"model": CHAT | fields}), route)


@pytest.mark.parametrize(
    ("ingress", "expected"),
    [
        ({"ingressDomain": "*.example.org"}, "ingressDomain"),
        ({"domainTemplate": "{{ .Name }}_{{ .Namespace }}.org"}, "domainTemplate"),
        ({"domainTemplate": '{{ .Name }}.{{ index .Labels "a.org/b" }}.{{ .Annotations.c }}'}, ""),
        ({"pathTemplate": "serving/{{ .Name }}", "ingressDomain": "a.org"}, "pathTemplate"),
        ({"pathTemplate": "/{{ .Model }}", "ingressDomain": "a.org"}, "pathTemplate"),
        ({"urlScheme": "https://"}, "urlScheme"),
    ],
)
def test_configuration_is_checked_without_a_service(ingress, expected):
    assert_problem(expected, config(**ingress))


@modes
@pytest.mark.parametrize(
    ("label", "metadata", "cause"),
    [
        ("churn", {"labels": PRIVATE}, "is cluster-local"),
        ("churn", {"annotations": {"serving.kserve.io/stop": "true"}}, "is stopped"),
        ("latest-churn-predictor", {}, "has no tag 'latest'"),
    ],
)
def test_a_catch_all_route_hides_no_cause(mode, label, metadata, cause):
    objects = [service(mode, **metadata), virtual_service("portal", "*")]
    hints = list_hints(objects, f"http://{label}{DOMAINS[mode]}/")
    assert "only the catch-all route VirtualService ns/portal" in hints[0]
    assert cause in hints[1]
    assert not list_hints(objects, "http://www.example.com/")
