"""Derive requests from routes: one that meets each match, and those that miss it by one detail."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import product

from ingressctl.api.records import replace
from ingressctl.core.model import (
    ACME_PATH,
    HeaderMatch,
    HostGroup,
    Match,
    PathMatch,
    Route,
    SetHeaders,
)
from ingressctl.core.table import Request
from ingressctl.providers.contract.fields.specimens import Routes


def list_requests(routes: Routes) -> list[Request]:
    """Return distinct requests for every host, which name no gateway yet."""
    requests = (
        replace(request, host=host.name.replace("*", "any"))
        for route in routes
        for group in route.groups
        if not group.mesh_port  # each mesh has its own way to name a Service's port
        for host, request in product(group.hosts, _sample_group(route, group))
    )
    return list({repr(request): request for request in requests}.values())


def _sample_group(route: Route, group: HostGroup) -> Iterator[Request]:
    # The client sends every header that any rule changes, so each rule shows what it does to them.
    changes = filter(None, (rule.filter(SetHeaders) for rule in group.rules))
    names = (name for item in changes for name in (*dict(item.headers + item.add), *item.remove))
    plain = Request("POST", "", "/", dict.fromkeys(names, "forged"), port=80)
    for match in (match for rule in group.rules for match in rule.matches):
        yield from _sample_match(match, plain)
    if route.https_redirect:
        yield replace(plain, path=f"{ACME_PATH}/token")
        if group.has_public_entry:
            yield replace(plain, scheme="https", port=443)
    for allowed in route.cors.origins if route.cors else ():
        origin = allowed.replace("*", "any")
        for sent in (origin, f"{origin}0"):
            headers = {"origin": sent, "access-control-request-method": "PUT"}
            yield replace(plain, method="OPTIONS", headers=headers)


def _sample_match(match: Match, plain: Request) -> Iterator[Request]:
    path = _find_accepted(match.path) if match.path else "/"
    conditions = {header.name.lower(): _find_accepted(header) for header in match.headers}
    headers = {**plain.headers, **conditions}
    request = replace(plain, method=match.method or plain.method, path=path, headers=headers)
    yield request
    if match != Match():
        yield replace(request, method="DELETE")
    if stem := path.strip("/"):
        for other in (stem, f"{stem}/More?raw=1", *_list_similar(stem)):
            yield replace(request, path=f"/{other}")
    for name, value in conditions.items():
        yield replace(request, headers={key: headers[key] for key in headers if key != name})
        for other in _list_similar(value):
            yield replace(request, headers={**headers, name: other})


def _find_accepted(match: PathMatch | HeaderMatch) -> str:
    """The specimens' regular expressions match their own text, without anchors and parentheses."""
    return re.sub(r"[$^()]", "", match.value) if match.kind == "regex" else match.value


def _list_similar(text: str) -> tuple[str, ...]:
    return (f"{text}x", f"x/{text}", text.swapcase(), text.replace(".", "-"))
