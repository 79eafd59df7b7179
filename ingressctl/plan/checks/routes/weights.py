"""Check user-written splits for a backend whose weight was left out."""

from collections.abc import Iterator
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.refs import Kind, Raw, Ref
from ingressctl.core.kinds import GRPC_ROUTE, HTTP_PROXY, HTTP_ROUTE, VIRTUAL_SERVICE
from ingressctl.core.results.outcome import Finding
from ingressctl.core.source.checks import CheckContext, get_spec
from ingressctl.finding_codes import codes


class _SplitFormat(NamedTuple):
    """The names of a route kind's fields for rules and backends, and its default weight."""

    rules: tuple[str, ...]
    backends: str
    default_weight: int


_FORMATS: dict[Kind, _SplitFormat] = {
    VIRTUAL_SERVICE: _SplitFormat(("http", "tls", "tcp"), "route", 0),
    HTTP_PROXY: _SplitFormat(("routes",), "services", 0),
    HTTP_ROUTE: _SplitFormat(("rules",), "backendRefs", 1),
    GRPC_ROUTE: _SplitFormat(("rules",), "backendRefs", 1),
}


def check(context: CheckContext) -> Iterator[Finding]:
    """Report the rules in which only some backends have a weight."""
    for kind, layout in _FORMATS.items():
        for ref, obj in context.list_objects(kind):
            for field in () if ref in context.owners else layout.rules:
                for index, rule in enumerate(list_items(get_spec(obj), field)):
                    yield from _check_rule(ref, f"spec.{field}[{index}]", rule, layout)


def _check_rule(ref: Ref, path: str, rule: Raw, layout: _SplitFormat) -> Iterator[Finding]:
    listed = enumerate(list_items(rule, layout.backends))
    backends = {index: backend for index, backend in listed if not backend.get("mirror")}
    missing = [index for index, backend in backends.items() if backend.get("weight") is None]
    weights = [item["weight"] for item in backends.values() if isinstance(item.get("weight"), int)]
    if not missing or _is_deliberate(weights, layout.default_weight):
        return
    backend = backends[missing[0]]
    total = sum(weights) + layout.default_weight * len(missing)
    yield Finding.of(
        codes.WEIGHT_MISSING,
        ref,
        path=f"{path}.{layout.backends}[{missing[0]}]",
        backend=get_text(backend, "name") or get_text(backend, "destination", "host"),
        share=f"{layout.default_weight / total:.0%}",
    )


def _is_deliberate(weights: list[int], default: int) -> bool:
    """Return whether the default fits the other weights: 0 beside 100%, or 1 beside 0 and 1."""
    if max(weights, default=0) <= default:
        return True
    return min(weights) < 0 or (default == 0 and sum(weights) == 100)
