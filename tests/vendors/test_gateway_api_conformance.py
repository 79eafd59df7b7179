"""explain agrees with the request expectations of the Gateway API conformance tests."""

import re
from urllib.parse import urlsplit

import pytest

from e2e.bed import components
from ingressctl.api.schemas import route_fields, unknown_fields
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.table import Request
from ingressctl.plan.explain import model, tracer
from tests import tiers
from tests.unit.providers.objects import objects
from tests.vendors import go_expectations, modules

MODULE = components.CURRENT["gateway-api-conformance"].go_module
DEFAULT_PORTS = {"http": 80, "https": 443}
COMPUTED = (
    "httproute-external-auth-forward-body-limit",
    "httproute-https-listener",
    "httproute-multiple-routes-attachment-same-hostname-intersection",
    "httproute-retry",
    "httproute-service-types",
)
"""Tests that build their requests or routes at run time."""
REJECTED_BY_ISTIO = "httproute-backend-url-rewrite"
"""Istio does not claim this feature, and drops the rules that use it."""


@pytest.fixture(scope="module")
def root():
    return modules.folder(MODULE)


def load(path, class_name):
    return objects(re.sub(r"\{GATEWAY_\w+\}", class_name, path.read_text()))


def lower_keys(headers):
    return {name.lower(): value for name, value in headers.items()}


def build_request(fields, gateway):
    listener = gateway["spec"]["listeners"][0]
    host = fields.get("Host", "gateway.test")
    ports = {str(item["port"]): item["port"] for item in gateway["spec"]["listeners"]}
    return Request(
        fields.get("Method", "GET"),
        host,
        fields.get("Path", "/"),
        lower_keys(fields.get("Headers", {})),
        scheme=listener["protocol"].lower(),
        port=ports.get(host.partition(":")[2], listener["port"]),
    )


def check_redirect(expected, request, location):
    url = urlsplit(location)
    assert url.scheme == expected.get("Scheme", request.scheme)
    assert url.hostname == expected.get("Host", request.bare_host)
    assert url.path == expected.get("Path", request.path)
    default = DEFAULT_PORTS[url.scheme]
    assert (url.port or default) == int(expected.get("Port", default))


def check_expectation(expected, attempt):
    response = expected.get("Response", {})
    statuses = response.get("StatusCodes") or [response.get("StatusCode", 200)]
    leaf = next(model.iter_leaves(attempt))
    if statuses == [504]:
        assert attempt.limit.seconds < float(attempt.request.parameter("delay").removesuffix("s"))
        return
    assert (leaf.status or 200) in statuses
    if "RedirectRequest" in expected:
        check_redirect(expected["RedirectRequest"], attempt.request, attempt.answer.location)
    if leaf.status:
        return
    backend = expected.get("Backend", "").replace(
        "confsuite.InfraBackendServiceNameV", "infra-backend-v"
    )
    assert leaf.branch.backend.startswith(backend)
    assert len(attempt.mirrors) == len(expected.get("MirroredTo", ()))
    forwarded = expected.get("ExpectedRequest", {})
    fields = forwarded or expected["Request"]
    assert fields.get("Path", "") in ("", attempt.answer.for_backend(0).path)
    assert fields.get("Host", "") in ("", leaf.branch.host)
    assert lower_keys(fields.get("Headers", {})).items() <= leaf.branch.headers.items()
    assert not {name.lower() for name in forwarded.get("AbsentHeaders", ())} & {
        *leaf.branch.headers
    }


def iter_attempts(path, base, class_name):
    source = go_expectations.strip_comments(path.read_text())
    for offset, expected in go_expectations.iter_expectations(source):
        pattern = r'"tests/(.*?\.yaml)"'
        manifest = (re.findall(pattern, source[:offset]) or re.findall(pattern, source))[-1]
        found = [*base, *load(path.parent / manifest, class_name)]
        if "Client.Delete(ctx, &rg)" in source[:offset]:
            found = [obj for obj in found if obj["kind"] != "ReferenceGrant"]
        name = go_expectations.find_gateway(source, offset)
        (gateway,) = (o for o in found if (o["kind"], o["metadata"]["name"]) == ("Gateway", name))
        request = build_request(expected["Request"], gateway)
        via = f"{gateway['metadata']['namespace']}/{name}"
        (attempt,) = tracer.explain(request, Snapshot.of(found), Settings(), via=via).attempts
        yield expected, attempt


@pytest.mark.parametrize("class_name", tiers.sample(["istio", "other"]))
def test_request_expectations(root, class_name):
    base = load(root / "base/manifests.yaml", class_name)
    total, failures = 0, []
    for path in sorted([*root.glob("tests/httproute-*.go"), *root.glob("tests/listenerset-*.go")]):
        if path.name.startswith(COMPUTED):
            continue
        for expected, attempt in iter_attempts(path, base, class_name):
            total += 1
            if (class_name, path.stem) == ("istio", REJECTED_BY_ISTIO):
                expected["Response"] = {"StatusCode": 404}
            try:
                check_expectation(expected, attempt)
            except AssertionError as error:
                failures.append(f"{path.stem} {expected['Request']}: {error}")
    assert not failures, "\n".join([f"{total - len(failures)} of {total} agree", *failures])
    assert total == 284


def test_valid_routes_have_no_unknown_fields(root):
    found = [obj for path in root.glob("tests/*route-*.yaml") for obj in load(path, "other")]
    routes = [obj for obj in found if obj["kind"] in ("HTTPRoute", "GRPCRoute")]
    assert routes
    for obj in routes:
        tree = route_fields.FIELD_TREES["gateway.networking.k8s.io", obj["kind"]]
        assert not list(unknown_fields.find(obj, tree))
