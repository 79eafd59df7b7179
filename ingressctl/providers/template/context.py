"""Convert routes into template variables made of plain mappings and lists.

Names follow `core.model`. A template receives `route` and, depending on the provider's unit,
`group`, `host` and `rule`. The `objectName` filter truncates a name to its length limit.
`targetPort` and `servicePort` convert between Service ports and pod ports.
"""

from collections.abc import Iterator
from typing import Any

from ingressctl.api import service_hosts
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.model import (
    Cors,
    External,
    Filter,
    Host,
    HostGroup,
    Match,
    Redirect,
    RewriteHost,
    RewritePath,
    Route,
    Rule,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.routing.service_protocols import list_ports
from ingressctl.core.snapshot import Reader
from ingressctl.providers.template.definition import Unit


def iter_contexts(routes: tuple[Route, ...], unit: Unit) -> Iterator[dict[str, Any]]:
    """Yield the variables for each rendering, in a deterministic order."""
    if unit == "owner":
        yield {"routes": [_convert_route(route) for route in routes]}
        return
    for route in routes:
        variables = _convert_route(route)
        if unit == "route":
            yield {"route": variables}
            continue
        for index, group in enumerate(route.groups):
            yield from _iter_group_contexts(variables, group, unit, index)


def _iter_group_contexts(
    route: dict[str, Any], group: HostGroup, unit: Unit, group_index: int
) -> Iterator[dict[str, Any]]:
    variables = _convert_group(group, group_index)
    if unit == "group":
        yield {"route": route, "group": variables}
        return
    for host_index, host in enumerate(group.hosts):
        values = {
            "route": route,
            "group": variables,
            "host": {**_convert_host(host), "index": host_index},
        }
        if unit == "host":
            yield values
            continue
        for index, rule in enumerate(group.rules):
            yield {**values, "rule": _convert_rule(rule, index)}


def _convert_route(route: Route) -> dict[str, Any]:
    return {
        "name": route.ref.name,
        "namespace": route.ref.namespace,
        "owner": route.owner.reference(),
        "labels": dict(route.labels),
        "annotations": dict(route.annotations),
        "alias": route.alias,
        "tls": [{"hosts": list(item.hosts), "secret": item.secret} for item in route.tls],
        "httpsRedirect": route.https_redirect,
        "cors": _convert_cors(route.cors) if route.cors else None,
        "groups": [_convert_group(group, index) for index, group in enumerate(route.groups)],
    }


def _convert_cors(cors: Cors) -> dict[str, Any]:
    return {
        "allowOrigins": list(cors.origins),
        "allowMethods": list(cors.methods),
        "allowHeaders": list(cors.headers),
        "exposeHeaders": list(cors.expose_headers),
        "allowCredentials": cors.credentials,
        "maxAge": cors.max_age,
    }


def _convert_group(group: HostGroup, index: int) -> dict[str, Any]:
    return {
        "index": index,
        "suffix": group.suffix,
        "hosts": [_convert_host(host) for host in group.hosts],
        "entries": [
            {"kind": entry.kind, "name": entry.name, "reach": entry.reach}
            for entry in group.entries
        ],
        "rules": [_convert_rule(rule, position) for position, rule in enumerate(group.rules)],
    }


def _convert_host(host: Host) -> dict[str, Any]:
    return {"name": host.name, "kind": host.kind, "reach": host.reach, "origin": host.origin}


def _convert_rule(rule: Rule, index: int) -> dict[str, Any]:
    filters: dict[str, Any] = {"headers": [], "host": "", "path": None, "redirect": None}
    for item in rule.filters:
        _add_filter(filters, item)
    return {
        "index": index,
        "name": rule.name,
        "matches": [_convert_match(match) for match in rule.matches],
        "splits": [_convert_split(split) for split in rule.splits],
        "mirrors": [_convert_split(mirror) for mirror in rule.mirrors],
        "tag": rule.tag,
        "refusal": rule.refusal,
        "timeout": rule.timeout,
        "retries": None if rule.retries is None else rule.retries.attempts,
        "reason": rule.reason,
        **filters,
    }


def _add_filter(filters: dict[str, Any], item: Filter) -> None:
    if isinstance(item, SetHeaders):
        filters["headers"] = [{"name": name, "value": value} for name, value in item.headers]
    elif isinstance(item, RewriteHost):
        filters["host"] = item.host
    elif isinstance(item, RewritePath):
        filters["path"] = {"kind": item.kind, "value": item.value, "pattern": item.pattern}
    elif isinstance(item, Redirect):
        filters["redirect"] = {
            "scheme": item.scheme,
            "host": item.host,
            "port": item.port,
            "status": item.status,
        }


def _convert_match(match: Match) -> dict[str, Any]:
    path = None if match.path is None else {"kind": match.path.kind, "value": match.path.value}
    headers = [
        {"name": header.name, "kind": header.kind, "value": header.value}
        for header in match.headers
    ]
    return {"path": path, "headers": headers, "method": match.method}


def _find_port(reader: Reader, namespace: str, service: str, port: int) -> Raw:
    ports = list_ports(reader.get(Ref("", "Service", namespace, service)))
    return next((item for item in ports if item.get("port") == port), {})


def resolve_target_port(reader: Reader, namespace: str, service: str, port: int) -> int | str:
    """Return a Service port's name, or else its targetPort.

    Gateways that connect directly to endpoints (OpenShift) need this. If the Service does not
    exist, `port` is returned unchanged.
    """
    item = _find_port(reader, namespace, service, port)
    return str(item.get("name") or "") or item.get("targetPort") or port


def resolve_shared_port(
    reader: Reader, losses: list[str], splits: list[dict[str, Any]]
) -> int | str:
    """Return a name or pod port that selects the port of all backends, or else of the first.

    KServe names a port after its Service, so a canary usually shares only the number. Each backend
    whose port the result does not select is described in `losses`.
    """
    ports = [
        _find_port(reader, item["namespace"], item["service"], item["port"]) for item in splits
    ]
    names, numbers = ({item.get(key) for item in ports if item} for key in ("name", "targetPort"))
    if len(names) > 1 and len(numbers) == 1 and isinstance(number := numbers.pop(), int):
        return number
    first = splits[0]
    shared = resolve_target_port(reader, first["namespace"], first["service"], first["port"])
    for split, port in zip(splits, ports, strict=True):
        if port and ports[0]:
            is_selected = shared in (port.get("name"), port.get("targetPort") or port["port"])
        else:
            is_selected = split["port"] == first["port"]
        if not is_selected:
            backend = f"port {split['port']} of {split['service']}"
            losses.append(f"a split between different ports, so {backend} gets no traffic")
    return shared


def resolve_service_port(
    reader: Reader, namespace: str, service: str, target: int | str
) -> int | str:
    """Return the Service port for a pod port. The inverse of `resolve_target_port`."""
    for item in list_ports(reader.get(Ref("", "Service", namespace, service))):
        if target in (item.get("name"), item.get("targetPort")):
            return int(item.get("port") or 0)
    return target


def _convert_split(split: WeightedBackend) -> dict[str, Any]:
    target = split.target
    if isinstance(target, External):
        service = service_hosts.parse(target.host)
        backend = {"service": service.name, "namespace": service.namespace, "external": True}
    else:
        backend = {"service": target.name, "namespace": target.namespace, "external": False}
    return {
        **backend,
        "port": split.port,
        "weight": split.weight,
        "role": split.role,
        "responseHeaders": [
            {"name": name, "value": value} for name, value in split.response_headers
        ],
        "cookie": split.cookie,
    }
