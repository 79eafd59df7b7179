"""Build the HTTPRoute rules for the paths of a KIngress."""

from collections.abc import Iterable, Mapping
from typing import Any

from ingressctl.api.formats.mappings import omit_empty
from ingressctl.api.knative import ingresses
from ingressctl.api.knative.ingresses import HASH_HEADER, HASH_OVERRIDE, Path, Split
from ingressctl.api.refs import Raw
from ingressctl.api.switches import Switch
from ingressctl.core.model import ACME_PATH, NO_TIMEOUT, Redirect
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress import routes
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.providers.gateway_api import emit
from ingressctl.providers.gateway_api.inactive_rules import is_probe
from ingressctl.providers.gateway_api.knative.config import ConfiguredGateway
from ingressctl.providers.gateway_api.overflow import MAX_RULES

ENDPOINT_PREFIX = "/.well-known/knative/revision/"


def build(rule: ingresses.Rule, gateway: ConfiguredGateway, reader: Reader) -> list[Raw]:
    """Return a rule for each path. Over the CRD's limit, only one probe rule is kept."""
    paths = rule.paths
    if len(paths) > MAX_RULES:
        probes = filter(ingresses.is_probe_path, paths)
        probed = min(probes, key=lambda path: (len(path.headers), len(path.path)))
        paths = (probed, *(path for path in paths if not ingresses.is_probe_path(path)))
    return [_build_rule(path, gateway, reader) for path in paths]


def build_redirect(
    rule: ingresses.Rule, redirect: Redirect, gateway: ConfiguredGateway, reader: Reader
) -> list[Raw]:
    """Return the rules for plain HTTP: ACME challenges are served, and the rest is redirected."""
    challenges = (path for path in rule.paths if is_challenge(path))
    catch_all = {
        "matches": [_build_match("/", {})],
        "filters": [emit.build_redirect_filter(redirect)],
    }
    return [*(_build_rule(path, gateway, reader) for path in challenges), catch_all]


def build_endpoint_probe(backend: Raw, namespace: str, version: str) -> Raw:
    """Return a rule that sends probes, and no other request, to one backend."""
    path = f"{ENDPOINT_PREFIX}{namespace}/{backend.get('name')}"
    return {
        "matches": [_build_match(path, {HASH_HEADER: HASH_OVERRIDE})],
        "filters": [_build_header_filter({HASH_HEADER: version})],
        "backendRefs": [{**backend, "weight": 100}],
    }


def build_backend(split: Split, reader: Reader) -> dict[str, Any]:
    """Return the backendRef for a split."""
    backend: dict[str, Any] = {
        "group": "",
        "kind": "Service",
        "name": split.service_name,
        "port": routes.resolve_port(split, reader),
        "weight": split.percent,
    }
    if envoy_hop.is_hop(routes.get_service_ref(split), reader):
        backend["namespace"] = split.service_namespace
    if split.append_headers or not reader.is_enabled(Switch.GATEWAY_API_OMIT_EMPTY_FILTERS):
        backend["filters"] = [_build_header_filter(split.append_headers)]
    return backend


def is_challenge(path: Path) -> bool:
    """Return whether a path leads to the solver of an ACME challenge."""
    return path.path.startswith(ACME_PATH)


def get_endpoint_path(rule: Raw) -> str:
    """Return the path of an endpoint probe rule, or "" for any other rule."""
    paths = (str((match.get("path") or {}).get("value")) for match in rule.get("matches") or ())
    return next((path for path in paths if path.startswith(ENDPOINT_PREFIX) and is_probe(rule)), "")


def get_version(stored: Iterable[Raw]) -> str:
    """Return the version that the probe rules report, or ""."""
    filters = (item for rule in stored if is_probe(rule) for item in rule.get("filters") or ())
    return next(filter(None, (_read_headers(item).get(HASH_HEADER) for item in filters)), "")


def set_version(rule: Raw, version: str) -> Raw:
    """Return the rule with the version that it reports to probes replaced."""
    if not is_probe(rule):
        return rule
    filters = [
        _build_header_filter({**headers, HASH_HEADER: version})
        if HASH_HEADER in (headers := _read_headers(item))
        else item
        for item in rule.get("filters") or ()
    ]
    return {**rule, "filters": filters}


def _build_rule(path: Path, gateway: ConfiguredGateway, reader: Reader) -> Raw:
    filters = [_build_header_filter(path.append_headers)] if path.append_headers else []
    if path.rewrite_host:
        filters.append({"type": "URLRewrite", "urlRewrite": {"hostname": path.rewrite_host}})
    headers = {name: match.exact for name, match in path.headers.items()}
    return omit_empty(
        matches=[_build_match(path.path or "/", headers)],
        filters=filters,
        backendRefs=[build_backend(split, reader) for split in path.splits],
        timeouts=gateway.has_timeouts and {"request": NO_TIMEOUT},
    )


def _build_match(prefix: str, headers: Mapping[str, str]) -> Raw:
    ordered = sorted(headers.items(), reverse=True)  # as net-gateway-api orders them
    return omit_empty(
        path={"type": "PathPrefix", "value": prefix},
        headers=[{"type": "Exact", "name": name, "value": text} for name, text in ordered],
    )


def _build_header_filter(headers: Mapping[str, str]) -> Raw:
    items = [{"name": name, "value": value} for name, value in sorted(headers.items())]
    return {"type": "RequestHeaderModifier", "requestHeaderModifier": omit_empty(set=items)}


def _read_headers(item: Raw) -> dict[str, str]:
    headers = (item.get("requestHeaderModifier") or {}).get("set") or ()
    return {str(header.get("name")): str(header.get("value")) for header in headers}
