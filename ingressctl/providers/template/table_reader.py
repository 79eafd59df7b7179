"""Build a route table from the output of a provider's `read.yaml.j2`.

The template is rendered once per object. It outputs one YAML document per rule, in the gateway's
evaluation order. `_Rule` is the schema, which docs/reference/provider-api.md describes.
"""

import re
from collections.abc import Callable, Iterable, Mapping
from typing import Any, Literal

import pydantic

from ingressctl.api.formats.messages import pydantic_errors
from ingressctl.api.observed_generation import is_outdated
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.model import (
    Filter,
    HeaderMatch,
    Match,
    PathMatch,
    RewriteHost,
    RewritePath,
    Service,
    SetHeaders,
    WeightedBackend,
)
from ingressctl.core.provider import Readiness
from ingressctl.core.results.gateway_waits import GatewayWait
from ingressctl.core.table import Table, TableMatch, TableRule, UnknownRoute, VirtualHost
from ingressctl.providers.template import definition
from ingressctl.providers.template.errors import ProviderTemplateError


class _Model(pydantic.BaseModel):
    model_config = pydantic.ConfigDict(extra="forbid", frozen=True)


class _Path(_Model):
    kind: Literal["exact", "prefix", "regex"]
    value: str


class _Header(_Model):
    name: str
    kind: Literal["exact", "regex", "present", "prefix"] = "exact"
    value: str = ""


class _Match(_Model):
    path: _Path | None = None
    headers: tuple[_Header, ...] = ()
    method: str = ""


class _Backend(_Model):
    service: str
    namespace: str
    port: int
    weight: int | None = None


class _Pair(_Model):
    name: str
    value: str


class _Rewrite(_Model):
    kind: Literal["prefix", "full", "regex"]
    value: str
    pattern: str = ""


class _Rule(_Model):
    hosts: tuple[str, ...]
    backends: tuple[_Backend, ...]
    name: str = ""
    priority: int = 0
    entries: tuple[str, ...] = ()
    match: _Match = _Match()
    prefix: Literal["element", "character"] = "element"
    setHeaders: tuple[_Pair, ...] = ()
    rewriteHost: str = ""
    rewritePath: _Rewrite | None = None
    timeout: str = ""
    note: str = ""
    unknown: str = ""


def find_regex_groups(text: str, pattern: str) -> list[list[str]]:
    """Return the capture groups of each match of `pattern` in `text`."""
    return [list(found.groups("")) for found in re.finditer(pattern, text)]


def read_objects(
    provider: str,
    objects: Iterable[Raw],
    describe: Callable[[Raw], list[dict[str, Any]]],
    file: str,
) -> Table:
    """Build a table from what `describe` returns. An object for which it fails is unknown."""
    described, failed = [], []
    for obj in objects:
        try:
            described.append((ref_of(obj), describe(obj)))
        except ProviderTemplateError as error:
            # The folder would only repeat the provider's name.
            reason = str(error).replace(file, file.rpartition("/")[2], 1)
            failed.append(UnknownRoute(ref_of(obj), reason))
    table = build_table(provider, described, file)
    return replace(table, unknown=(*failed, *table.unknown))


def build_table(
    provider: str, described: Iterable[tuple[Ref, list[dict[str, Any]]]], file: str
) -> Table:
    """Build a table with one virtual host per host and set of gateways."""
    rules: dict[tuple[str, tuple[str, ...]], list[tuple[int, TableRule]]] = {}
    unknown: dict[Ref, str] = {}
    for ref, documents in described:
        for document in documents:
            try:
                rule = _Rule.model_validate(document)
            except pydantic.ValidationError as error:
                unknown[ref] = _describe_error(error, file)
                continue
            if rule.unknown:
                unknown.setdefault(ref, f"{rule.unknown} is not evaluated")
            for host in rule.hosts:
                key = (host.lower(), rule.entries)
                rules.setdefault(key, []).append((rule.priority, _build_table_rule(rule, ref)))
    for found in rules.values():
        found.sort(key=lambda ranked: -ranked[0])
    hosts = tuple(
        VirtualHost(entries, (host,), tuple(rule for _, rule in found))
        for (host, entries), found in rules.items()
    )
    return Table(provider, hosts, unknown=tuple(UnknownRoute(*item) for item in unknown.items()))


def _describe_error(error: pydantic.ValidationError, file: str) -> str:
    first = error.errors()[0]
    path = ".".join(str(part) for part in first["loc"])
    return f"in the output of {file}, {path}: {pydantic_errors.get_message(first)}"


def _build_table_rule(rule: _Rule, ref: Ref) -> TableRule:
    headers = tuple(HeaderMatch(item.name, item.kind, item.value) for item in rule.match.headers)
    path = (
        None if rule.match.path is None else PathMatch(rule.match.path.kind, rule.match.path.value)
    )
    match = TableMatch(
        Match(path, headers, rule.match.method),
        prefix=rule.prefix,
        never=rule.unknown and f"depends on {rule.unknown}, which is not evaluated",
        undecided=bool(rule.unknown),
    )
    return TableRule(
        source=ref,
        name=rule.name or ref.name,
        matches=(match,),
        splits=tuple(
            WeightedBackend(Service(item.namespace, item.service), item.port, item.weight)
            for item in rule.backends
        ),
        filters=tuple(_build_filters(rule)),
        timeout=rule.timeout,
        note=rule.note,
    )


def _build_filters(rule: _Rule) -> Iterable[Filter]:
    if rule.rewritePath is not None:
        rewrite = rule.rewritePath
        yield RewritePath(rewrite.kind, rewrite.value, rewrite.pattern)
    if rule.rewriteHost:
        yield RewriteHost(rule.rewriteHost)
    if rule.setHeaders:
        yield SetHeaders(tuple((item.name, item.value) for item in rule.setHeaders))


def check_readiness(obj: Raw, rule: definition.Readiness) -> Readiness:
    """Return an object's readiness from the condition named in provider.yaml."""
    found: Any = obj.get("status") or {}
    for part in filter(None, rule.list.split(".")):
        found = (found or {}).get(part) if isinstance(found, Mapping) else None
    statuses = found if isinstance(found, list) else [found] if found else []
    conditions = [
        condition for status in statuses for condition in (status or {}).get("conditions") or ()
    ]
    matching = [item for item in conditions if item.get("type") == rule.condition]
    if not matching:
        return Readiness.unknown(
            f"{rule.condition}NotReported",
            "no router has reported status yet",
            1.0,
            wait=GatewayWait.FIRST_REPORT,
        )
    if any(is_outdated({**obj, "status": item}) for item in (obj["status"], *matching)):
        message = f"the status of {ref_of(obj)} is for an earlier generation"
        return Readiness.unknown("StatusOutdated", message, 1.0, wait=GatewayWait.CURRENT_REPORT)
    failing = next((item for item in matching if item.get("status") != "True"), None)
    if failing is None:
        return Readiness.accepted()
    return Readiness.unready(
        str(failing.get("reason") or ""), str(failing.get("message") or ""), 1.0
    )
