"""Build the HTTPRoute that KServe manages for a service.

KServe's route has these limits:

- Eight or more adapters exceed the API's limit of 64 matches in a rule (IC8201). KServe 0.22 avoids
  this with `loraModelRoutingStrategy: regex`.
- The model's name is part of a path. Up to 0.21, a name such as `/mnt/models` therefore makes the
  route invalid.
- From 0.22 on, paths below `/v1/audio` and `/v1/images` reach the pool, with a timeout of 600
  seconds, only if `spec.runtime` is `kserve-llm-omni`.
- KServe shares requests only among those members of a traffic group that have the same model name
  and adapters (IC2201).

KServe's route matches the paths `/NAMESPACE/NAME/...` and `/publishers/NAMESPACE/models/MODEL/...`,
and the header `X-Gateway-Model-Name`, which KServe does not set. From 0.22 on,
`serving.kserve.io/model-based-routing-only: "true"` removes both paths. KServe reads it from the
service's `spec.annotations`, or else applies it if all the route's Gateways have it. Such a service
cannot be published at the model host.
"""

import re
from functools import partial
from hashlib import sha256

from ingressctl.api import dns
from ingressctl.api.admission import FieldError
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.kserve import llm_services, releases, upstream
from ingressctl.api.kserve.releases import Feature
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.api.schemas.acceptance import gateway_api_routes, schema
from ingressctl.core.kinds import INFERENCE_POOL, LEGACY_INFERENCE_POOL
from ingressctl.core.snapshot import Reader
from ingressctl.sources.kserve.llm_service import (
    backends,
    model_paths,
    names,
    references,
    route_matches,
)
from ingressctl.sources.kserve.llm_service.errors import PredictionError
from ingressctl.sources.kserve.llm_service.merging import MergedService
from ingressctl.sources.kserve.llm_service.route_matches import has_header, list_headers
from ingressctl.sources.kserve.llm_service.spec import LORA_STRATEGY, RULE_NAMING, Choice

PATH = "spec.router.route"

_BACKEND_DEFAULTS = {"group": "", "kind": "Service", "weight": 1}
_MAX_MATCHES = 128
_REGEX_SYNTAX = re.compile(r"[\\.+*?()|\[\]{}^$]")


def build(service: MergedService, reader: Reader) -> Raw | None:
    """Return the route as the API server stores it, or None. Raises PredictionError."""
    http = get_mapping(service.router, "route", "http")
    if "spec" not in http or http.get("refs"):
        return None
    spec: Raw = http["spec"]
    if parents := get_mapping(service.router, "gateway").get("refs"):
        spec = {**spec, "parentRefs": parents}
    spec = _validate(spec, service)
    pool = _select_pool(service, reader)
    rules = [_resolve_backends(rule, service, pool) for rule in spec.get("rules", ())]
    rules = model_paths.drop_media_matches(rules, service)
    if not _routes_by_model(service, reader):
        rules = list(route_matches.drop(rules, partial(has_header, name=service.model_header)))
    elif service.models[1:]:
        rules = [_add_adapters(rule, service) for rule in rules]
        _check_adapters({**spec, "rules": rules}, service)
    if _read_choice(RULE_NAMING, service) == "unique":
        rules = [_make_name_unique(rule, service) for rule in rules]
    labels = names.build_labels(service.ref, "router")
    if group := get_mapping(service.router, "route").get("group"):
        labels[llm_services.GROUP_LABEL] = group
    default = {"matches": [{"path": {"type": "PathPrefix", "value": "/"}}]}
    spec = {**spec, "rules": rules or [default]}
    return backends.build_object(names.get_route(service.ref), "v1", labels, spec)


def _normalize(spec: Raw, service: MergedService) -> tuple[Raw, list[FieldError]]:
    route = backends.build_object(names.get_route(service.ref), "v1", {}, spec)
    return schema.normalize(route, gateway_api_routes.HTTP_ROUTE)


def _validate(spec: Raw, service: MergedService) -> Raw:
    """Return the spec with the release's name for the model in its paths, and the CRD's defaults.

    The model's name is blamed for an error that another name would not cause.
    """
    cleaned = model_paths.rename(spec, service, model_paths.clean_name(service))
    stored, errors = _normalize(cleaned if service.has(Feature.CLEAN_MODEL_PATH) else spec, service)
    if not errors:
        return get_mapping(stored, "spec")
    _, other_errors = _normalize(model_paths.rename(spec, service, "model"), service)
    if other_errors:
        remedy = f"in the route's spec or its preset, {other_errors[0].remedy}"
        raise _reject_route(other_errors[0], service, PATH, remedy)
    remedy = "change spec.model.name, which is part of that path"
    _, cleaned_errors = _normalize(cleaned, service)
    if not cleaned_errors:
        remedy += f", or upgrade KServe to {Feature.CLEAN_MODEL_PATH.since}"
    raise _reject_route(errors[0], service, "spec.model.name", remedy)


def _check_adapters(spec: Raw, service: MergedService) -> None:
    _, errors = _normalize(spec, service)
    if not errors:
        return
    regex = f"set ingress.{LORA_STRATEGY.field} to regex"
    if not LORA_STRATEGY.is_known(service.release):
        since = upstream.find_later(service.release, LORA_STRATEGY.is_known) or releases.NEWEST
        regex = f"upgrade KServe to {since.name} and {regex}"
    remedy = (
        f"each adapter repeats the model's matches; remove adapters, {regex}, or set "
        "ingress.modelBasedRoutingMode to disabled and select models by path"
    )
    raise _reject_route(errors[0], service, "spec.model.lora.adapters", remedy)


def _reject_route(
    error: FieldError, service: MergedService, path: str, remedy: str
) -> PredictionError:
    return PredictionError(
        f"the API server rejects {names.get_route(service.ref)} for {error.message}",
        remedy,
        path=path,
        condition="HTTPRoutesReady",
        reason="HTTPRouteReconcileError",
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
    is_marked = get_mapping(service.spec, "annotations").get(names.MODEL_ROUTING) == "true"
    if mode == "disabled" or (service.has(Feature.MODEL_ROUTING_MARK) and not is_marked):
        return False
    gateways = (reader.get(ref) or {} for ref in references.list_gateway_refs(service))
    return mode == "forced" or all(
        annotations_of(gateway).get(names.MODEL_ROUTING) != "false" for gateway in gateways
    )


def _add_adapters(rule: Raw, service: MergedService) -> Raw:
    header, matches = service.model_header, rule["matches"]
    if not any(has_header(match, header) for match in matches):
        return rule
    if _read_choice(LORA_STRATEGY, service) == "regex":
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


def _read_choice(choice: Choice, service: MergedService) -> str:
    """Return a setting's value for the service, or its default if the release does not read it."""
    default = choice.values[0]
    if not choice.is_known(service.release):
        return default
    own = choice.read_annotation(service.spec)
    value: str = own or getattr(service.ingress, choice.field).strip().lower() or default
    if value not in choice.values:
        setting = choice.annotation if own else f"ingress.{choice.field}"
        remedy = f"set it to {' or '.join(choice.values)}"
        raise _reject_setting(f"{setting} is {value!r}", remedy, "spec.annotations" if own else "")
    return value


def _make_name_unique(rule: Raw, service: MergedService) -> Raw:
    """Append a digest of the service's name to a rule's name, which is cut if it gets too long."""
    if not (name := rule.get("name")):
        return rule
    suffix = _format_digest(f"{service.ref.namespace}/{service.ref.name}")
    if len(name + suffix) > dns.SUBDOMAIN_LIMIT:
        name = name[: dns.SUBDOMAIN_LIMIT - 2 * len(suffix)].rstrip(".-") + _format_digest(name)
    return {**rule, "name": name + suffix}


def _format_digest(text: str) -> str:
    return f"-{sha256(text.encode()).hexdigest()[:8]}"


def _match_all_models(match: Raw, service: MergedService) -> Raw:
    """Turn the match of the model's name into a pattern that also matches its adapters."""
    header, namespace, (model, *adapters) = service.model_header, service.ref[2], service.models
    found = [(item["type"], item["value"]) for item in list_headers(match, header)]
    if found not in ([], [("Exact", names.qualify_model(namespace, model))]):
        raise _reject_setting(
            f"a rule matches {header} on something other than the model's name, so the regex "
            "strategy cannot add the adapters",
            f"set {LORA_STRATEGY.annotation} to exact in spec.annotations",
            "spec.model.lora",
        )
    prefix, *choices = (
        _REGEX_SYNTAX.sub(r"\\\g<0>", name)
        for name in (names.qualify_model(namespace, ""), model, *sorted({*adapters} - {model}))
    )
    fields = {"type": "RegularExpression", "value": f"^{prefix}({'|'.join(choices)})$"}
    return _with_header(match, header, fields)


def _reject_setting(text: str, remedy: str, path: str) -> PredictionError:
    return PredictionError(
        text, remedy, path=path, condition="HTTPRoutesReady", reason="RoutingPreconditionNotMet"
    )


def _with_header(match: Raw, name: str, fields: Raw) -> Raw:
    found = list_headers(match, name)
    headers = [
        {**header, **fields} if header in found else header for header in match.get("headers", ())
    ]
    return {**match, "headers": headers} if found else match
