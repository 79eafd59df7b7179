"""Derive requests from routes: one that meets each match, and those that miss it by one detail."""

import re
from collections.abc import Iterator

from ingressctl.api.records import replace
from ingressctl.core.model import (
    ACME_PATH,
    ANY,
    HeaderMatch,
    HostGroup,
    Match,
    PathMatch,
    RewritePath,
    Route,
    SetHeaders,
)
from ingressctl.core.table import Request
from ingressctl.providers.contract.fields.specimens import Routes


def list_requests(routes: Routes, *, has_misses: bool) -> dict[str, list[Request]]:
    """Return distinct requests by host. They name neither it nor a gateway yet."""
    by_host: dict[str, dict[object, Request]] = {}
    for route in routes:
        for group in route.groups:
            if group.mesh_port:  # each mesh has its own way to name a Service's port
                continue
            samples = {
                (item.method, item.scheme, item.path, *item.headers.items()): item
                for item in _sample_group(route, group, has_misses)
            }
            for host in group.hosts:
                by_host.setdefault(host.name.replace("*", "any"), {}).update(samples.items())
    return {host: list(found.values()) for host, found in by_host.items()}


def _sample_group(route: Route, group: HostGroup, has_misses: bool) -> Iterator[Request]:
    # The client sends every header that any rule changes, so each rule shows what it does to them.
    changes = filter(None, (rule.filter(SetHeaders) for rule in group.rules))
    names = (name for item in changes for name in (*dict(item.headers + item.add), *item.remove))
    plain = Request("POST", "", "/", dict.fromkeys(names, "forged"), port=80)
    if route.https_redirect and group.has_public_entry:
        yield from (_build_hit(match, plain) for rule in group.rules for match in rule.matches)
        if any(rule.matches == ANY and not rule.mirrors for rule in group.rules):
            yield replace(plain, path=f"{ACME_PATH}/token")
            yield replace(plain, path="/.well-known/other")
        plain = replace(plain, scheme="https", port=443)
    secured = {name for tls in route.tls for name in tls.hosts}
    if group.has_only_public_gateways and secured.issuperset(host.name for host in group.hosts):
        yield replace(plain, scheme="https", port=443)
    for rule in group.rules:
        for match in rule.matches:
            request = _build_hit(match, plain)
            yield request
            if rule.filter(RewritePath) or has_misses:
                yield replace(request, path=f"{request.path.rstrip('/')}/More?raw=1")
            if has_misses:
                yield from _iter_misses(match, request)
    for allowed in route.cors.origins if route.cors else ():
        origin = allowed.replace("*", "any")
        for sent in (
            origin,
            f"{origin}0",
            origin.replace(".", "-"),
            origin.replace("https", "http"),
        ):
            headers = {"origin": sent, "access-control-request-method": "PUT"}
            yield replace(plain, method="OPTIONS", headers=headers)


def _build_hit(match: Match, plain: Request) -> Request:
    path = _find_accepted(match.path) if match.path else "/"
    conditions = {header.name.lower(): _find_accepted(header) for header in match.headers}
    headers = {**plain.headers, **conditions}
    return replace(plain, method=match.method or plain.method, path=path, headers=headers)


def _iter_misses(match: Match, request: Request) -> Iterator[Request]:
    headers = request.headers
    if match != Match():
        yield replace(request, method="DELETE")
    if stem := request.path.strip("/"):
        for other in (stem, f"{stem}/", *_list_similar(stem)):
            yield replace(request, path=f"/{other}")
    for name in (header.name.lower() for header in match.headers):
        yield replace(request, headers={key: headers[key] for key in headers if key != name})
        for other in _list_similar(headers[name]):
            yield replace(request, headers={**headers, name: other})


def _find_accepted(match: PathMatch | HeaderMatch) -> str:
    """Return a value that a header match accepts.

    The test routes' regular expressions match their own text, without anchors and parentheses.
    """
    return re.sub(r"[$^()]", "", match.value) if match.kind == "regex" else match.value


def _list_similar(text: str) -> tuple[str, ...]:
    return (f"{text}x", f"x/{text}", text.swapcase(), text.replace(".", "-"))
