import json

import pytest

from ingressctl.api import calls, containers
from ingressctl.api.kinds import INFERENCE_GRAPH, INFERENCE_SERVICE, SERVICE
from ingressctl.api.refs import Ref, ref_of

FLAG = "--predictor_host"


def build(kind, spec, version="serving.kserve.io/v1beta1", **fields):
    metadata = {"name": "a", "namespace": "ml"}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec, **fields}


def graph(*steps, **spec):
    return build("InferenceGraph", {"nodes": {"root": {"steps": list(steps)}}, **spec})


@pytest.mark.parametrize(
    ("container", "host"),
    [
        ({}, ""),
        ({"args": [FLAG, "x.ml"]}, "x.ml"),
        ({"args": [f"{FLAG}=y", f"{FLAG}=x.ml:80"]}, "x.ml:80"),
        ({"args": [f"{FLAG}=$(HOST)"], "env": [{"name": "HOST", "value": "x.ml"}]}, "x.ml"),
        ({"command": ["python", FLAG, "x.ml"]}, ""),
        ({"command": ["python", FLAG, "y"], "args": [FLAG, "x.ml"]}, "x.ml"),
        ({"command": ["python", "-c", f'add("{FLAG}")'], "args": [f"{FLAG}=x.ml"]}, "x.ml"),
        ({"command": ["/bin/bash", "-c", f"python {FLAG} x.ml"]}, "x.ml"),
        ({"command": ["sh", "-c", f'python {FLAG} "x.ml"']}, "x.ml"),
        ({"command": ["sh", "-c"], "args": [f"python \\\n {FLAG}='x.ml'; echo"]}, "x.ml"),
        ({"command": ["sh", "-c", f"python {FLAG} x.ml\n# don't use {FLAG} y"]}, "x.ml"),
        ({"command": ["sh", "-c", f"python {FLAG} x.ml"], "args": [FLAG, "y"]}, "x.ml"),
        ({"command": ["sh", "-c", f'python {FLAG} x.ml "$@"', "sh"]}, ""),
        ({"command": ["sh", "-c", f'python "$@" {FLAG} x.ml', "sh"]}, "x.ml"),
        ({"command": ["sh", "-c", 'python "$@"', "sh"], "args": [FLAG, "x.ml"]}, "x.ml"),
    ],
)
def test_the_predictor_host_is_the_one_that_the_program_receives(container, host):
    assert containers.read_predictor_host(container) == host


@pytest.mark.parametrize(
    ("host", "service"),
    [
        ("x", ("ml", "x")),
        ("x.other", ("other", "x")),
        ("X.other.svc", ("other", "x")),
        ("x.other.svc.corp.local.", ("other", "x")),
        ("10-0-0-1.x.other.svc", ("other", "x")),
        ("x.other.example.com", None),
    ],
)
def test_a_step_reaches_a_service_by_each_form_of_its_host(host, service):
    (call,) = calls.list_calls(graph({"serviceUrl": f"http://{host}:8080/v1"}))
    assert (call.target, call.port) == (service and Ref(*SERVICE, *service), 8080)


def test_a_graph_calls_its_steps_and_fallbacks_with_their_headers():
    step = {"serviceName": "m", "requestHeaders": ["b"], "fallback": {"graphName": "g"}}
    found = calls.list_calls(graph({"nodeName": "x"}, "malformed", step, requestHeaders=["a"]))
    assert [(call.target, call.headers, call.field[3:]) for call in found] == [
        (Ref(*INFERENCE_SERVICE, "ml", "m"), ("a", "b"), ("steps", 2)),
        (Ref(*INFERENCE_GRAPH, "ml", "g"), ("a", "b"), ("steps", 2, "fallback")),
    ]


def test_a_router_makes_the_calls_of_its_arguments_with_the_headers_of_its_variable():
    args = ["--graph-json", json.dumps(graph({"serviceUrl": "http://m.ml/"})["spec"])]
    container = {"args": args, "env": [{"name": "PROPAGATE_HEADERS", "value": "a, b"}]}
    router = build("Deployment", {"template": {"spec": {"containers": [container]}}}, "apps/v1")
    (call,) = calls.list_calls(router)
    assert (call.target, call.headers) == (Ref(*SERVICE, "ml", "m"), ("a", "b"))


def test_the_index_reports_only_the_targets_whose_calls_change():
    first, second = {"serviceName": "m"}, {"serviceName": "n"}
    index, ref = calls.CallIndex([graph(first, second)]), ref_of(graph())
    assert index.put(ref, {**graph(first, second, timeout=5), "status": {"url": "x"}}) == set()
    assert index.put(ref, graph(first)) == {Ref(*INFERENCE_SERVICE, "ml", "n")}
    assert not index.find(Ref(*INFERENCE_SERVICE, "ml", "n"))
    assert [call.ref for call in index.find(Ref(*INFERENCE_SERVICE, "ml", "m"))] == [ref]
