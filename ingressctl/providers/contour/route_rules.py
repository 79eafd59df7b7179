"""Read one route of an HTTPProxy into a table rule."""

from collections.abc import Iterator, Sequence

from ingressctl.api.formats.mappings import get_text
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref
from ingressctl.core import naming
from ingressctl.core.kinds import KNATIVE_SERVICE, SERVICE
from ingressctl.core.missing_objects import presence
from ingressctl.core.model import (
    Filter,
    PathMatch,
    Redirect,
    RewriteHost,
    RewritePath,
    Service,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.routing import service_protocols
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import TableMatch, TableRule
from ingressctl.providers.contour import conditions
from ingressctl.providers.contour.http_proxy import SAFE_RETRIES, read_headers

_ACTIONS = ("services", "requestRedirectPolicy", "directResponsePolicy")
_NOT_EVALUATED = ("internalRedirectPolicy", "ipAllowPolicy", "ipDenyPolicy", "rateLimitPolicy")


def find_error(route: Raw) -> str:
    """Return why Contour rejects a route, and with it all routes of its HTTPProxy, or ""."""
    if sum(route.get(action) not in (None, []) for action in _ACTIONS) != 1:
        return f"must set exactly one of {', '.join(_ACTIONS)}"
    if sum(bool(service.get("mirror")) for service in route.get("services") or ()) > 1:
        return "has more than one mirror"
    return conditions.find_path_error(route.get("conditions") or ())


def read(route: Raw, name: str, source: Ref, inherited: Sequence[Raw], reader: Reader) -> TableRule:
    """Return the rule for a route below the `inherited` conditions of its includes."""
    match = conditions.read((*inherited, *(route.get("conditions") or ())))
    services = route.get("services") or ()
    missing = [item for item in services if _is_missing(item, route, source.namespace, reader)]
    found = [item for item in services if item not in missing]
    backends = [item for item in found if not item.get("mirror")]
    notes = [f"missing backend {item.get('name')}:{item.get('port')}" for item in missing]
    backend_filters = tuple(tuple(_read_header_filters(item)) for item in backends)
    return TableRule(
        source,
        name,
        (match,),
        _read_splits(backends, source.namespace),
        filters=(*_read_header_filters(route), *_read_path_filters(route, match)),
        timeout=_read_timeout(route),
        retries=_read_retries(route),
        direct_status=int((route.get("directResponsePolicy") or {}).get("statusCode") or 0),
        direct_text=get_text(route, "directResponsePolicy", "body"),
        note=", ".join((*notes, *(field for field in _NOT_EVALUATED if route.get(field)))),
        mirrors=tuple(_read_mirror(item, source.namespace) for item in found if item.get("mirror")),
        backend_filters=backend_filters if any(backend_filters) else (),
    )


def _is_missing(backend: Raw, route: Raw, namespace: str, reader: Reader) -> bool:
    ref = Ref(*SERVICE, namespace, str(backend.get("name")))
    service = reader.get(ref)
    if service is None:
        return presence.is_missing(
            ref, reader, port=backend.get("port") or 0
        ) and not _is_placeholder(backend, route, namespace, reader)
    ports = [port.get("port") for port in service_protocols.list_ports(service)]
    return bool(ports) and backend.get("port") not in ports


def _is_placeholder(backend: Raw, route: Raw, namespace: str, reader: Reader) -> bool:
    """Return whether Knative creates the Service, as an alias of its local gateway."""
    host = naming.internal_host(str(backend.get("name")), namespace, reader.settings.cluster_domain)
    return ("Host", host) in read_headers(route) and reader.has_any(KNATIVE_SERVICE, namespace)


def _read_splits(backends: Sequence[Raw], namespace: str) -> tuple[WeightedBackend, ...]:
    """Read the weighted backends of a route.

    Backends share the traffic equally if none has a weight.
    """
    default = 0 if any(item.get("weight") for item in backends) else 1
    return tuple(_read_split(item, namespace, item.get("weight") or default) for item in backends)


def _read_split(backend: Raw, namespace: str, weight: int | None) -> WeightedBackend:
    target = Service(namespace, str(backend.get("name")))
    return WeightedBackend(target, int(backend.get("port") or 0), weight, read_headers(backend))


def _read_mirror(backend: Raw, namespace: str) -> tuple[WeightedBackend, float]:
    return _read_split(backend, namespace, None), min(backend.get("weight") or 100, 100) / 100


def _read_header_filters(parent: Raw) -> Iterator[Filter]:
    headers = read_headers(parent)
    yield from (RewriteHost(value) for name, value in headers if name.lower() == "host")
    others = tuple(pair for pair in headers if pair[0].lower() != "host")
    removed = tuple((parent.get("requestHeadersPolicy") or {}).get("remove") or ())
    if others or removed:
        yield SetHeaders(others, removed)


def _read_path_filters(route: Raw, match: TableMatch) -> Iterator[Filter]:
    redirect = route.get("requestRedirectPolicy")
    if redirect is not None:
        if redirect.get("prefix"):
            yield RewritePath("prefix", redirect["prefix"])
        yield _read_redirect(redirect)
        return
    replacements = (route.get("pathRewritePolicy") or {}).get("replacePrefix") or ()
    by_prefix = {item.get("prefix") or "": item.get("replacement") for item in replacements}
    if replacement := by_prefix.get(_get_path(match).value) or by_prefix.get(""):
        yield RewritePath("prefix", replacement)


def _read_redirect(policy: Raw) -> Redirect:
    return Redirect(
        scheme=policy.get("scheme") or "",
        host=policy.get("hostname") or "",
        port=policy.get("port") or 0,
        status=policy.get("statusCode") or 302,
        path=policy.get("path") or "",
    )


def _read_timeout(route: Raw) -> str:
    """Return a route's response timeout: "0s" for none, or "" for Contour's default.

    Contour applies its default for a timeout of zero.
    """
    timeout = str((route.get("timeoutPolicy") or {}).get("response") or "")
    return {"infinity": "0s", "infinite": "0s", "0s": ""}.get(timeout, timeout)


def _read_retries(route: Raw) -> int:
    """Count only the retries of requests that a backend may have processed."""
    policy = route.get("retryPolicy")
    if policy is None or all(
        condition in SAFE_RETRIES for condition in policy.get("retryOn") or ("5xx",)
    ):
        return 0
    return max(policy.get("count") or 1, 0)


def _get_path(match: TableMatch) -> PathMatch:
    return match.match.path or PathMatch("prefix", "/")


def expand_prefix_rewrites(rule: TableRule, others: Sequence[TableRule]) -> Iterator[TableRule]:
    """Yield a rewriting rule for /a and for /a/, as Contour does unless another rule has either."""
    path = _get_path(rule.matches[0])
    rewrite = next((item for item in rule.filters if isinstance(item, RewritePath)), None)
    prefix = path.value.rstrip("/")
    forms = (PathMatch("prefix", prefix), PathMatch("prefix", f"{prefix}/"))
    is_expandable = rewrite is not None and prefix and not rule.status and path in forms
    if not is_expandable or sum(_get_path(other.matches[0]) in forms for other in others) > 1:
        yield rule
        return
    assert rewrite is not None
    bare = rewrite.value.rstrip("/")
    for form, value in zip(forms, (bare or "/", f"{bare}/"), strict=True):
        match = replace(rule.matches[0], match=replace(rule.matches[0].match, path=form))
        filters = (
            RewritePath("prefix", value) if item is rewrite else item for item in rule.filters
        )
        yield replace(rule, matches=(match,), filters=tuple(filters))
