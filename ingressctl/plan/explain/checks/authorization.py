"""Evaluate the Istio AuthorizationPolicies and the required tokens on a request's path.

A login at the gateway or a namespace policy can look like a routing failure to the client.
A request passes if no DENY policy matches and any ALLOW policy of the workload does. A denial is
reported only if it is certain. The findings never suggest disabling a policy.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api.formats.mappings import get_list, list_items
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, annotations_of, labels_of, ref_of
from ingressctl.core.kinds import AUTHORIZATION_POLICY, GATEWAY, HTTP_ROUTE, REQUEST_AUTHENTICATION
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing.network_policies import match_all, match_any
from ingressctl.core.routing.required_tokens import list_required_tokens
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Request
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.checks.policy_rules import (
    HEADER_KEY,
    PROBE_PATHS,
    RequestAttributes,
    has_http_fields,
    list_targets,
    match_policy,
)
from ingressctl.providers.istio import gateways, mesh, workloads
from ingressctl.providers.istio.workloads import ROOT_NAMESPACE, Workload

_CREDENTIALS = re.compile(r"token|header|requestPrincipals|request\.auth")
"""Finds, in the description of a policy, something that the client can send."""

GATEWAY_LABELS = {"app": "istio-ingressgateway", "istio": "ingressgateway"}
"""The default labels of Istio's gateway pods, used if the Gateway is not in the snapshot."""

Attached = list[tuple[Raw, bool | None]]
"""Policies, each with True if it applies to a workload, or None if it may."""


def has_policies(reader: Reader) -> bool:
    """Return whether any object exists that could make Istio refuse a request."""
    return reader.has_any(AUTHORIZATION_POLICY) or reader.has_any(REQUEST_AUTHENTICATION)


def check_gateway(
    gateway_name: str,
    request: Request,
    *,
    reader: Reader,
    forwarded: bool = False,
    route: Ref | None = None,
) -> Iterator[Finding]:
    """Report the policies on a gateway's pods that intercept or deny the request.

    `forwarded` means that the request comes from inside the cluster. `route` has matched it.
    """
    pods = find_gateway_pods(gateway_name, reader)
    policies = _list_policies(pods, reader, gateway_name, route)
    call = replace(
        RequestAttributes.from_request(request),
        known_source=not forwarded,
        after_login=forwarded and _has_login(reader),
    )
    for policy, result in _evaluate(policies, "CUSTOM", call):
        if result is not False:
            call = replace(call, after_login=True)
            ref, login = ref_of(policy), (policy["spec"].get("provider") or {}).get("name")
            yield Finding.of(
                codes.GATEWAY_REQUIRES_LOGIN,
                ref,
                policy=str(ref),
                login=login or "?",
                entry=gateway_name,
            )
    yield from _check_tokens(pods, call, reader, gateway_name)
    yield from _check_denial(policies, call)


def check_backend(
    namespace: str,
    request: Request,
    *,
    knative: bool,
    reader: Reader,
    pods: Workload | None = None,
    caller: str = "",
    activator: str = "",
) -> Iterator[Finding]:
    """Report the policies of a backend that deny the request or Knative's probes.

    `caller` is the namespace of the last gateway's pods, if known. With Knative, the caller may be
    the activator instead, whose namespace is `activator`, by default Knative's.
    """
    pods = pods or Workload(frozenset({namespace}))
    labels = labels_of(reader.get(Ref("", "Namespace", "", namespace)) or {})
    if labels.get("istio.io/dataplane-mode") != "ambient" and (
        labels.get("istio-injection") == "disabled"
        or pods.labels.get("sidecar.istio.io/inject") == "false"
    ):
        return
    policies = _list_policies(pods, reader)
    in_mesh = labels.keys() & {"istio-injection", "istio.io/rev", "istio.io/dataplane-mode"}
    if not in_mesh and not reader.has_any(AUTHORIZATION_POLICY, namespace):
        policies = [(policy, None) for policy, _ in policies]
    call = replace(
        RequestAttributes.from_request(request),
        namespace=caller,
        known_source=bool(caller) and not knative,
        after_login=_has_login(reader),
        is_ambient=_is_ambient(pods, reader),
    )
    prober = activator or reader.settings.knative_namespace
    refused = tuple(_check_probes(policies, prober, call.is_ambient)) if knative else ()
    if in_mesh or reader.has_any(REQUEST_AUTHENTICATION, namespace):
        yield from _check_tokens(pods, call, reader)
    yield from refused or _check_denial(policies, call)
    for policy, result in _evaluate(policies, "CUSTOM", call):
        if result is not False:
            ref, why = ref_of(policy), "an external authorizer decides"
            yield Finding.of(codes.AUTHORIZATION_RESULT_UNKNOWN, ref, policy=str(ref), why=why)


def find_total_denial(pods: Workload, caller: str, reader: Reader, port: int = 0) -> Ref | None:
    """Return a policy that denies all predictions from a namespace, or "" for outside the mesh."""
    policies = _list_policies(pods, reader)
    call = RequestAttributes(
        "",
        "",
        "",
        {},
        caller,
        known_source=True,
        after_login=True,
        is_any_prediction=True,
        port=port,
        is_ambient=_is_ambient(pods, reader),
    )
    return _find_denial(policies, call)


def find_anonymous_denial(pods: Workload, call: RequestAttributes, reader: Reader) -> Ref | None:
    """Return a policy that denies a call without credentials, or leaves it to an authorizer."""
    policies = _list_policies(pods, reader)
    external = (ref_of(policy) for policy, result in _evaluate(policies, "CUSTOM", call) if result)
    missing = (ref for ref, _ in _iter_missing_tokens(pods, call, reader))
    return next(external, None) or next(missing, None) or _find_denial(policies, call)


def _iter_missing_tokens(
    pods: Workload, call: RequestAttributes, reader: Reader, gateway: str = ""
) -> Iterator[tuple[Ref, str]]:
    """Yield each RequestAuthentication that requires a token, and where the call lacks it."""
    if call.after_login or call.is_ambient:  # a login may add the token, and ztunnel reads none
        return
    for policy in workloads.list_policies(REQUEST_AUTHENTICATION, pods, reader):
        for rule in list_required_tokens(policy):
            if not match_workload(policy, pods, gateway):
                continue
            headers = [str(item.get("name")).lower() for item in list_items(rule, "fromHeaders")]
            headers += ["cookie"] if rule.get("fromCookies") else []
            parameters = get_list(rule, "fromParams")
            if not (headers or parameters):
                headers, parameters = ["authorization"], ["access_token"]
            if call.headers.keys().isdisjoint(headers) and call.parameters.isdisjoint(parameters):
                where = f"header {headers[0]}" if headers else f"parameter {parameters[0]}"
                yield ref_of(policy), where


def _check_tokens(
    pods: Workload, call: RequestAttributes, reader: Reader, gateway: str = ""
) -> Iterator[Finding]:
    for ref, where in _iter_missing_tokens(pods, call, reader, gateway):
        yield Finding.of(
            codes.POLICY_DENIES_REQUEST,
            ref,
            policy=str(ref),
            why=f"requires a token in the {where}",
            request="the request",
            response="401 (Jwt is missing)",
            remedy="send the token, or change the rule's presence",
        )


def _find_denial(policies: Attached, call: RequestAttributes) -> Ref | None:
    denials = [ref_of(policy) for policy, result in _evaluate(policies, "DENY", call) if result]
    if _is_allowed(policies, call) is False:
        denials += (ref for ref, _ in _list_requirements(policies))
    return next(iter(denials), None)


def find_restriction(
    pods: Workload, request: Request, reader: Reader, gateway: str = "", *, caller: str = ""
) -> Ref | None:
    """Return a policy of the pods that may deny this request from an anonymous external client.

    For a backend, `caller` is the namespace of the gateway that forwards the request, if known.
    """
    policies = [item for item in _list_policies(pods, reader, gateway) if item[1]]
    call = replace(
        RequestAttributes.from_request(request),
        namespace=caller,
        known_source=bool(gateway or caller),
        is_ambient=not gateway and _is_ambient(pods, reader),
    )
    if missing := next(_iter_missing_tokens(pods, call, reader, gateway), None):
        return missing[0]
    for action in ("CUSTOM", "DENY"):
        for policy, result in _evaluate(policies, action, call):
            if result is not False:
                return ref_of(policy)
    if _is_allowed(policies, call):
        return None
    return next((ref for ref, _ in _list_requirements(policies)), None)


def needs_waypoint(policy: Raw, pods: Workload, reader: Reader) -> bool:
    """Return whether a policy asks ztunnel to match HTTP fields, which it cannot."""
    return _is_beyond_ztunnel(policy) and _is_ambient(pods, reader)


def _is_beyond_ztunnel(policy: Raw) -> bool:
    return has_http_fields(policy) and not list_targets(policy)


def _is_ambient(pods: Workload, reader: Reader) -> bool:
    modes = {mesh.get_mode(mesh.Pods(name, pods.labels), reader) for name in pods.namespaces}
    return modes == {"ambient"}


def find_gateway_pods(
    gateway_name: str, reader: Reader, *, is_http_route: bool = False
) -> Workload:
    """Describe the pods of a gateway. If both kinds have the name, the route's kind decides."""
    namespace, _, name = gateway_name.partition("/")
    gateway = gateways.find(gateway_name, reader)
    if (gateway is None or is_http_route) and reader.exists(Ref(*GATEWAY, namespace, name)):
        return workloads.find({f"{GATEWAY[0]}/gateway-name": name}, reader, namespace)
    selector = ((gateway or {}).get("spec") or {}).get("selector") or GATEWAY_LABELS
    pods = workloads.find(selector, reader)
    is_default = not pods.has_all_labels and pods.labels.items() <= GATEWAY_LABELS.items()
    return replace(pods, labels=GATEWAY_LABELS) if is_default else pods


def _has_login(reader: Reader) -> bool:
    return reader.derived(
        _has_login, lambda inner: "CUSTOM" in map(_get_action, inner.list(AUTHORIZATION_POLICY))
    )


def _get_action(policy: Raw) -> str:
    return str((policy.get("spec") or {}).get("action") or "ALLOW")


def _list_policies(
    pods: Workload, reader: Reader, gateway_name: str = "", route: Ref | None = None
) -> Attached:
    attached: Attached = []
    for policy in workloads.list_policies(AUTHORIZATION_POLICY, pods, reader):
        # Only a flag of istiod, which the input does not show, enforces a policy of a route.
        is_of_route = route in _list_target_routes(policy)
        applies = None if is_of_route else match_workload(policy, pods, gateway_name)
        if applies is not False and annotations_of(policy).get("istio.io/dry-run") != "true":
            attached.append((policy, applies))
    return attached


def _list_target_routes(policy: Raw) -> list[Ref]:
    return [
        Ref(*HTTP_ROUTE, ref_of(policy).namespace, str(item.get("name")))
        for item in list_targets(policy)
        if item.get("kind") == "HTTPRoute"
    ]


def match_workload(policy: Raw, pods: Workload, gateway_name: str) -> bool | None:
    """Return whether a policy applies to the pods, or None if it may. A backend has no gateway."""
    spec, namespace = policy.get("spec") or {}, ref_of(policy).namespace
    if targets := list_targets(policy):
        if not gateway_name:  # a waypoint may enforce the policy
            is_service = any(item.get("kind") == "Service" for item in targets)
            return None if is_service and namespace in pods.namespaces else False
        return any(
            item.get("kind") == "Gateway" and f"{namespace}/{item.get('name')}" == gateway_name
            for item in targets
        )
    selector = (spec.get("selector") or {}).get("matchLabels") or {}
    selector = selector or (spec.get("workloadSelector") or {}).get("labels") or {}
    if namespace == ROOT_NAMESPACE or namespace in pods.namespaces:
        return pods.match_labels(selector)
    return bool(selector and not pods.namespaces and pods.match_labels(selector))


def _evaluate(
    policies: Attached, action: str, call: RequestAttributes
) -> list[tuple[Raw, bool | None]]:
    return [
        (policy, match_all((applies, match_policy(policy, call))))
        for policy, applies in policies
        if _get_action(policy) == action
    ]


def _is_allowed(policies: Attached, call: RequestAttributes) -> bool | None:
    """Return whether an ALLOW policy matches, or none applies."""
    restricted = match_any(
        applies for policy, applies in policies if _get_action(policy) == "ALLOW"
    )
    results = (result for _, result in _evaluate(policies, "ALLOW", call))
    return match_any((None if restricted is None else not restricted, *results))


def _list_requirements(policies: Attached) -> Iterator[tuple[Ref, str]]:
    for policy, applies in policies:
        if applies and _get_action(policy) == "ALLOW":
            yield ref_of(policy), _describe_requirements(policy.get("spec") or {})


def _check_probes(policies: Attached, knative: str, is_ambient: bool) -> Iterator[Finding]:
    """Report the ALLOW policies if none has a rule for the activator and autoscaler."""
    probes = (
        RequestAttributes("GET", "", path, {}, knative, known_source=True, is_ambient=is_ambient)
        for path in PROBE_PATHS
    )
    if match_any(_is_allowed(policies, probe) for probe in probes) is False:
        for ref, needs in _list_requirements(policies):
            yield Finding.of(
                codes.POLICY_BLOCKS_KNATIVE_PROBES,
                ref,
                policy=str(ref),
                needs=needs,
                knative=knative,
                paths=", ".join(PROBE_PATHS),
            )


def _describe_denial(policy: Raw, call: RequestAttributes) -> str:
    """Name a missing credential only if the policy may admit the request once it has that."""
    conditions = (item for rule in policy["spec"]["rules"] for item in list_items(rule, "when"))
    additions = [("authorization", "Bearer TOKEN", "a valid token")]
    for condition in conditions:
        if header := HEADER_KEY.fullmatch(str(condition.get("key"))):
            name, admitted = header["name"], get_list(condition, "notValues")
            additions += ((name.lower(), str(value), f"the header {name}") for value in admitted)
    for name, value, credential in additions:
        sent = replace(call, headers={**call.headers, name: value}, may_copy_claims=False)
        is_missing = name == "authorization" or name not in call.headers
        if is_missing and not match_policy(policy, sent):
            return f"denies requests without {credential}"
    return "denies this request"


def _check_denial(policies: Attached, call: RequestAttributes) -> Iterator[Finding]:
    results, allowed = _evaluate(policies, "DENY", call), _is_allowed(policies, call)
    denials = [
        (ref_of(policy), _describe_denial(policy, call)) for policy, result in results if result
    ]
    if allowed is False:
        denials += [
            (ref, f"only allows requests with {needs}")
            for ref, needs in _list_requirements(policies)
        ]
    beyond = {
        ref_of(policy) for policy, _ in policies if call.is_ambient and _is_beyond_ztunnel(policy)
    }
    for ref, why in denials:
        note = ", as ztunnel cannot match HTTP fields without a waypoint" if ref in beyond else ""
        reason = f"denies this request{note}" if note else why
        remedy = "change the policy to admit the request"
        if _CREDENTIALS.search(reason):
            remedy = "send the credentials that the policy expects, or change the policy"
        yield Finding.of(
            codes.POLICY_DENIES_REQUEST,
            ref,
            policy=str(ref),
            why=reason,
            request="the request",
            response="403 (RBAC: access denied)",
            remedy=remedy,
        )
    if denials:
        return
    for policy, applies in policies:
        action, result, ref = _get_action(policy), match_policy(policy, call), ref_of(policy)
        matters = allowed is None if action == "ALLOW" else action == "DENY" and result is not False
        if matters and applies is None:
            why = "the input does not show whether the policy is enforced on these pods"
            if _list_target_routes(policy):
                why = "Istio accepts and enforces it only with ENABLE_GATEWAY_API_HTTPROUTE_AUTH"
            yield Finding.of(codes.AUTHORIZATION_RESULT_UNKNOWN, ref, policy=str(ref), why=why)
        elif matters and result is None:
            why = f"it depends on {_describe_requirements(policy['spec'])}"
            yield Finding.of(codes.AUTHORIZATION_RESULT_UNKNOWN, ref, policy=str(ref), why=why)


def _describe_requirements(spec: Mapping[str, Any]) -> str:
    found: dict[str, None] = {}
    for rule in filter(None, spec.get("rules") or ()):
        for item in rule.get("when") or ():
            header = HEADER_KEY.fullmatch(str(item.get("key") or ""))
            name = f"header {header['name']}" if header else str(item.get("key"))
            found[f"{name} {_join_alternatives(item.get('values'))}".rstrip()] = None
        for clause, part in (("from", "source"), ("to", "operation")):
            for item in rule.get(clause) or ():
                for key, values in (item.get(part) or {}).items():
                    found[f"{key} {_join_alternatives(values)}".rstrip()] = None
    return ", ".join(found) or "nothing (it has no rules)"


def _join_alternatives(values: object) -> str:
    return " or ".join(map(str, values)) if isinstance(values, list) else ""
