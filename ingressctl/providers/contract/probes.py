"""Requests, and what a gateway must do with them."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from functools import lru_cache
from itertools import islice
from typing import Any, Literal

from ingressctl.api.formats.go import durations
from ingressctl.api.records import Record
from ingressctl.core.model import External, WeightedBackend
from ingressctl.core.table import Hop, NoRoute, Request, TableRule

Gateway = Literal["public", "local", "mesh"]

LOCAL_GATEWAY = "local.gateways:80"
_SUFFIX = ".svc.cluster.local"
_ENDLESS_SECONDS = 7 * 86400
"""A gateway that cannot disable its timeout may set one of at least this length."""


class Probe(Record):
    """A request at a gateway. `expected` has some of the keys that `observe` returns."""

    gateway: str
    request: Request
    expected: Mapping[str, object]

    def __str__(self) -> str:
        """Describe the request for an error message."""
        request = self.request
        headers = f" with {request.headers}" if request.headers else ""
        url = f"{request.scheme}://{request.host}{request.path}"
        return f"{request.method} {url}{headers} at the {self.gateway} gateway"


def observe(result: Hop | NoRoute) -> dict[str, Any]:
    """Return the gateway's own response, or the backends and the request that they receive."""
    if isinstance(result, NoRoute):
        return {"status": result.status}
    try:
        settings = _observe_rule(result.rule, result.host)
    except TypeError:  # a plugin's rule may contain a list, which cannot be a key of the cache
        settings = _observe_rule.__wrapped__(result.rule, result.host)
    if "status" in settings:
        return {**settings, "location": result.location}
    headers = {f"header {name}": value for name, value in result.headers.items()}
    return {**settings, "path": result.path, **headers}


@lru_cache(maxsize=256)
def _observe_rule(rule: TableRule, host: str) -> Mapping[str, object]:
    if rule.status:
        return {"status": rule.status}
    valid = (item for item in rule.shares() if item[0] in rule.splits)
    return {
        "backends": _sum_percents(valid, host),
        "host": host,
        "timeout": _parse_timeout(rule.timeout),
        "start timeout": durations.parse_seconds(rule.start_timeout),
        "retries": rule.retries,
        "mirrors": _sum_percents(rule.mirrors, host),
    }


def _parse_timeout(text: str) -> float | None:
    """Return the seconds, 0 for no timeout, or None for the gateway's default."""
    if not text:
        return None
    seconds = durations.parse_seconds(text) or 0
    return seconds if seconds < _ENDLESS_SECONDS else 0


def compare(probe: Probe, result: Hop | NoRoute) -> Iterator[str]:
    """Yield a line if the result is not the expected one."""
    observed = observe(result)
    wrong = {key: value for key, value in probe.expected.items() if observed.get(key) != value}
    if not wrong:
        return
    if failure := explain_failure(result):
        yield f"{probe}: expected {wrong.get('backends', wrong)}, got {failure}"
    else:
        relevant = {key: observed[key] for key in wrong if key in observed}
        yield f"{probe}: expected {wrong}, got {relevant or observed}"


def explain_failure(result: Hop | NoRoute) -> str:
    """Return the gateway's error and its cause, or "" if it forwards or redirects the request."""
    if isinstance(result, Hop):
        rule = result.rule
        causes = "; ".join(item.reason for item in rule.refused) or "it has no backend"
        return f"a {rule.status} from {rule.source}: {causes}" if rule.status >= 500 else ""
    skipped = (f"{item.source} {item.rule}".strip() + f": {item.reason}" for item in result.losers)
    causes = "; ".join(islice(skipped, 3)) or "read returns no rule for the host at this gateway"
    return f"a {result.status}: {causes}"


def _sum_percents(shares: Iterable[tuple[WeightedBackend, float]], host: str) -> dict[str, int]:
    """Return the percentage of each backend that gets requests, by NAME.NAMESPACE:PORT."""
    totals: dict[str, float] = defaultdict(float)
    for split, share in shares:
        totals[_resolve_placeholder(split, host)] += share
    return {address: round(100 * share) for address, share in totals.items() if share}


def _resolve_placeholder(split: WeightedBackend, host: str) -> str:
    """Return a backend's address, or the local gateway if it is the host's placeholder Service.

    Knative creates a Service for each of its hosts, which leads to its local gateway.
    """
    address = format_address(split)
    return LOCAL_GATEWAY if address == f"{host.removesuffix(_SUFFIX)}:80" else address


def format_address(split: WeightedBackend) -> str:
    """Return a backend as NAME.NAMESPACE:PORT."""
    target = split.target
    if isinstance(target, External):
        return f"{target.host.removesuffix(_SUFFIX)}:{split.port}"
    return f"{target.name}.{target.namespace}:{split.port!r}"
