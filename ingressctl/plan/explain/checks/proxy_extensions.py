"""Name the Istio resources that act on a request in ways that are not modelled."""

from collections.abc import Iterator

from ingressctl.api.refs import Raw, labels_of, ref_of
from ingressctl.core.kinds import (
    ENVOY_FILTER,
    REQUEST_AUTHENTICATION,
    TRAFFIC_EXTENSION,
    WASM_PLUGIN,
)
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_spec
from ingressctl.core.table import Request
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.checks import authorization
from ingressctl.providers.istio.workloads import Workload

KINDS = (REQUEST_AUTHENTICATION, ENVOY_FILTER, TRAFFIC_EXTENSION, WASM_PLUGIN)


def check(pods: Workload, request: Request, reader: Reader, gateway: str = "") -> Iterator[Finding]:
    """Report the resources of a gateway's pods or, without `gateway`, of a backend's sidecars."""
    for obj in (obj for kind in KINDS for obj in reader.list(kind)):
        ref = ref_of(obj)
        if not authorization.match_workload(obj, pods, gateway):
            continue
        if ref.group_kind == REQUEST_AUTHENTICATION:
            if _has_token(obj, request):
                yield Finding.of(codes.NOT_EVALUATED, ref, what=f"the token validation of {ref}")
        elif ref.group_kind != ENVOY_FILTER or _patches_proxy(obj, is_gateway=bool(gateway)):
            what = f"{ref}, which applies to {gateway or 'the backend'},"
            yield Finding.of(codes.NOT_EVALUATED, ref, what=what)


def _has_token(policy: Raw, request: Request) -> bool:
    """Return whether a request has a header in which a RequestAuthentication looks for a JWT.

    `authorization` reports a required token that is missing.
    """
    rules = get_spec(policy).get("jwtRules") or ()
    names = {
        str(header.get("name")).lower()
        for rule in rules
        for header in rule.get("fromHeaders") or ()
    }
    return not {"authorization", *names}.isdisjoint(request.headers)


def _patches_proxy(envoy_filter: Raw, *, is_gateway: bool) -> bool:
    if "operator.istio.io/component" in labels_of(envoy_filter):  # Istio's own telemetry
        return False
    patches = get_spec(envoy_filter).get("configPatches") or ()
    contexts = {(patch.get("match") or {}).get("context") or "ANY" for patch in patches}
    return not contexts.isdisjoint({"ANY", "GATEWAY" if is_gateway else "SIDECAR_INBOUND"})
