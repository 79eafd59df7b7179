"""Build the HTTPRoute that KServe manages for a service."""

import re
from collections.abc import Iterator
from typing import Any

from ingressctl.api.admission import FieldError
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import llm_services
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.api.schemas.acceptance import gateway_api_routes, schema
from ingressctl.core.kinds import INFERENCE_POOL, LEGACY_INFERENCE_POOL
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.llm_service import backends, names, references
from ingressctl.sources.kserve.llm_service.errors import PredictionError
from ingressctl.sources.kserve.llm_service.merging import MergedService

PATH = "spec.router.route"

_BACKEND_DEFAULTS = {"group": "", "kind": "Service", "weight": 1}
_MAX_MATCHES = 128
_REGEX_SYNTAX = re.compile(r"[\\.+*?()|\[\]{}^$]")


def build(service: MergedService, reader: Reader) -> Raw | None:
    """Return the route as the API server stores it, or None. Raises PredictionError."""
    http = get_mapping(service.router, "route", "http")
    if "spec" not in http or http.get("refs"):
        return None
    spec = dict(http["spec"])
    if parents := get_mapping(service.router, "gateway").get("refs"):
        spec["parentRefs"] = parents
    spec = _validate(spec, service)
    pool = _select_pool(service, reader)
    rules = [_resolve_backends(rule, service, pool) for rule in spec.get("rules", ())]
    if not _routes_by_model(service, reader):
        rules = list(_drop_model_matches(rules, service.model_header))
    elif service.models[1:]:
        rules = [_add_adapters(rule, service) for rule in rules]
        _validate({**spec, "rules": rules}, service, has_adapters=True)
    labels = names.build_labels(service.ref, "router")
    if group := get_mapping(service.router, "route").get("group"):
        labels[llm_services.GROUP_LABEL] = group
    default = {"matches": [{"path": {"type": "PathPrefix", "value": "/"}}]}
    spec = {**spec, "rules": rules or [default]}
    return backends.build_object(names.get_route(service.ref), "v1", labels, spec)


def _validate(spec: Raw, service: MergedService, *, has_adapters: bool = False) -> dict[str, Any]:
    """Return the spec with the CRD's defaults."""
    ref = names.get_route(service.ref)
    route = backends.build_object(ref, "v1", {}, spec)
    stored, errors = schema.normalize(route, gateway_api_routes.HTTP_ROUTE)
    if not errors:
        return dict(stored["spec"])
    raise PredictionError(
        f"the API server rejects {ref} for {errors[0].message}",
        _suggest_fix(errors[0], has_adapters=has_adapters),
        path="spec.model.lora.adapters" if has_adapters else PATH,
        condition="HTTPRoutesReady",
        reason="HTTPRouteReconcileError",
    )


def _suggest_fix(error: FieldError, *, has_adapters: bool) -> str:
    if not has_adapters:
        return f"in the route's spec or its preset, {error.remedy}"
    return (
        "each adapter repeats the model's matches, so KServe's default rules allow 7; remove "
        "adapters, set ingress.loraModelRoutingStrategy to regex if your KServe has it, or set "
        "ingress.modelBasedRoutingMode to disabled and select models by path"
    )


def _select_pool(service: MergedService, reader: Reader) -> Raw:
    """Return the fields that replace those of a backendRef to the default pool.

    KServe starts with the older API group and moves to v1 once the gateway refuses that. The
    prediction is v1, unless the stored route shows that the gateway has accepted the older one.
    """
    if "scheduler" not in service.router:
        return {
            "group": "",
            "kind": "Service",
            "name": names.get_workload_service(service.ref).name,
        }
    name = service.pool_ref or names.get_pool(service.ref).name
    stored = reader.get(names.get_route(service.ref)) or {}
    groups = {backend.group for backend in references.iter_backends(stored) if backend.name == name}
    is_legacy = groups == {LEGACY_INFERENCE_POOL[0]}
    return {"group": (LEGACY_INFERENCE_POOL if is_legacy else INFERENCE_POOL)[0], "name": name}


def _resolve_backends(rule: Raw, service: MergedService, pool: Raw) -> Raw:
    default = (INFERENCE_POOL[1], names.get_pool(service.ref).name)
    resolved = [
        {**_BACKEND_DEFAULTS, **ref, **(pool if (ref.get("kind"), ref["name"]) == default else {})}
        for ref in rule.get("backendRefs", ())
    ]
    return {**rule, "backendRefs": resolved} if resolved else rule


def _routes_by_model(service: MergedService, reader: Reader) -> bool:
    mode = service.ingress.modelBasedRoutingMode.lower()
    if (
        mode == "disabled"
        or get_mapping(service.spec, "annotations").get(names.MODEL_ROUTING) != "true"
    ):
        return False
    gateways = (reader.get(ref) or {} for ref in references.list_gateway_refs(service))
    return mode == "forced" or all(
        annotations_of(gateway).get(names.MODEL_ROUTING) != "false" for gateway in gateways
    )


def has_header(match: Raw, name: str) -> bool:
    """Return whether a match of an HTTPRoute tests a header."""
    return bool(_list_headers(match, name))


def _list_headers(match: Raw, name: str) -> list[Raw]:
    headers = match.get("headers") or ()
    return [header for header in headers if str(header.get("name")).lower() == name.lower()]


def _drop_model_matches(rules: list[Raw], header: str) -> Iterator[Raw]:
    for rule in rules:
        if kept := [match for match in rule["matches"] if not has_header(match, header)]:
            yield {**rule, "matches": kept}


def _add_adapters(rule: Raw, service: MergedService) -> Raw:
    header, matches = service.model_header, rule["matches"]
    if not any(has_header(match, header) for match in matches):
        return rule
    if _get_lora_strategy(service) == "regex":
        return {**rule, "matches": [_match_all_models(match, service) for match in matches]}
    # One more than the limit is enough for the route to be rejected.
    adapters = sorted(service.models[1:])[: _MAX_MATCHES + 1]
    copies = (
        _with_header(match, header, {"value": names.qualify_model(service.ref.namespace, adapter)})
        for match in matches
        if has_header(match, header)
        for adapter in adapters
    )
    return {**rule, "matches": [*matches, *copies]}


def _get_lora_strategy(service: MergedService) -> str:
    """Return how adapters are matched. KServe has had this choice since September 2026."""
    own = get_mapping(service.spec, "annotations").get(names.LORA_STRATEGY, "").strip()
    strategy = (own or service.ingress.loraModelRoutingStrategy.strip() or "exact").lower()
    if strategy not in ("exact", "regex"):
        setting = names.LORA_STRATEGY if own else "ingress.loraModelRoutingStrategy"
        raise _reject_strategy(f"{setting} is {strategy!r}", "set it to exact or regex")
    return strategy


def _match_all_models(match: Raw, service: MergedService) -> Raw:
    """Turn the match of the model's name into a pattern that also matches its adapters."""
    header, namespace, (model, *adapters) = service.model_header, service.ref[2], service.models
    found = [(item["type"], item["value"]) for item in _list_headers(match, header)]
    if found not in ([], [("Exact", names.qualify_model(namespace, model))]):
        raise _reject_strategy(
            f"a rule matches {header} on something other than the model's name, so the regex "
            "strategy cannot add the adapters",
            f"set {names.LORA_STRATEGY} to exact in spec.annotations",
        )
    prefix, *choices = (
        _REGEX_SYNTAX.sub(r"\\\g<0>", name)
        for name in (names.qualify_model(namespace, ""), model, *sorted({*adapters} - {model}))
    )
    fields = {"type": "RegularExpression", "value": f"^{prefix}({'|'.join(choices)})$"}
    return _with_header(match, header, fields)


def _reject_strategy(text: str, remedy: str) -> PredictionError:
    return PredictionError(
        text,
        remedy,
        path="spec.model.lora",
        condition="HTTPRoutesReady",
        reason="RoutingPreconditionNotMet",
    )


def _with_header(match: Raw, name: str, fields: Raw) -> Raw:
    found = _list_headers(match, name)
    headers = [
        {**header, **fields} if header in found else header for header in match.get("headers", ())
    ]
    return {**match, "headers": headers} if found else match
