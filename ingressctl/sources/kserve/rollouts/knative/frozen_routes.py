"""Lower a canary's share while Knative has frozen the Route.

Knative updates no KIngress for a Route that names an unready revision, and one refused pod makes a
revision unready although the others serve. So the controller edits that KIngress itself, only ever
toward the Route's spec and toward a stable revision with a ready pod. Knative replaces the edit
once the Route thaws. Until then the Route's status is stale, and the KIngress has the real shares.

A `route` here is a Route, or a Knative Service whose traffic ingressctl writes.
"""

from collections import Counter
from collections.abc import Iterator

from ingressctl.api import service_hosts
from ingressctl.api.formats.mappings import get_mapping, get_text, list_items
from ingressctl.api.knative import ingresses
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.refs import Raw, ref_of, version_of
from ingressctl.api.traffic import FULL_PERCENT
from ingressctl.core.results.outcome import Patch
from ingressctl.core.status import conditions
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope

_FROZEN = "RevisionMissing"
_REVISION_HEADER = "Knative-Serving-Revision"


def get_condition(route: Raw) -> Raw:
    """Return the condition that says whether the Route is served."""
    status = get_mapping(route, "status")
    return conditions.get_condition(status, "RoutesReady") or conditions.get_condition(
        status, "Ready"
    )


def is_frozen(route: Raw) -> bool:
    """Return whether Knative has seen the Route's spec, and keeps serving an earlier split."""
    has_split = bool(route_pins.list_targets(route, "status"))
    return get_condition(route).get("reason") == _FROZEN and has_split and is_observed(route)


def read_ingress(scope: ServiceScope, route: Raw) -> Raw:
    """Return the KIngress of a frozen Route, or {}."""
    if not is_frozen(route):
        return {}
    return scope.reader.get(scope.build_ref(ingresses.KIND, ref_of(route).name)) or {}


def with_served_shares(scope: ServiceScope, route: Raw) -> Raw:
    """Return the Route with the percentages that the gateways serve in its status."""
    ingress = read_ingress(scope, route)
    path = next(_iter_main_paths(route, ingress), None) if ingresses.is_ready(ingress) else None
    if path is None:
        return route
    shares = _sum_shares(path)
    targets = [
        {**target, "percent": shares.pop(target.get("revisionName") or "", 0)}
        for target in route_pins.list_targets(route, "status")
    ]
    targets += (item for name in shares for item in route_pins.build_targets(name, shares[name]))
    return {**route, "status": {**route["status"], "traffic": targets}}


def has_public_hosts(scope: ServiceScope, name: str) -> bool:
    """Return whether the KIngress of a Route has a public rule, or may have one."""
    ingress = scope.reader.get(scope.build_ref(ingresses.KIND, name))
    return not ingresses.has_only_local_rules(ingress or {})


def lower_shares(scope: ServiceScope, route: Raw, stable: str) -> Iterator[Patch]:
    """Yield the patch that gives `stable` the traffic which the spec has taken from the others."""
    ingress = read_ingress(scope, route)
    latest, allowed = get_text(route, "status", "latestReadyRevisionName"), Counter[str]()
    for target in route_pins.list_targets(route):
        allowed[target.get("revisionName") or latest] += target.get("percent") or 0
    if not (ingress and allowed[stable]):
        return
    main = list(_iter_main_paths(route, ingress))
    tagged = dict.fromkeys(allowed, FULL_PERCENT)  # a tag keeps a revision that is still named

    def lower(path: Raw) -> Raw:
        is_main = any(path is other for other in main)  # a tag's path can be equal to one
        return _lower_path(path, stable, allowed if is_main else Counter(tagged))

    stored = list(list_items(ingress.get("spec"), "rules"))
    rules = [
        {**rule, "http": {"paths": list(map(lower, list_items(rule.get("http"), "paths")))}}
        for rule in stored
    ]
    if rules != stored:
        yield Patch(ref_of(ingress), {"spec": {"rules": rules}}, version=version_of(ingress))


def _lower_path(path: Raw, stable: str, allowed: Counter[str]) -> Raw:
    splits = {split.get("serviceName") or "": split for split in list_items(path, "splits")}
    others = {
        name: percent
        for name, percent in _sum_shares(path).items()
        if name != stable and _REVISION_HEADER in get_mapping(splits[name], "appendHeaders")
    }
    kept = {name: min(percent, allowed[name]) for name, percent in others.items()}
    if kept == others:
        return path
    model = splits.get(stable) or splits[next(iter(others))]
    headers = {**get_mapping(model, "appendHeaders"), _REVISION_HEADER: stable}
    rest = FULL_PERCENT - sum(kept.values())
    return {
        **path,
        "splits": [
            *({**splits[name], "percent": percent} for name, percent in kept.items() if percent),
            {**model, "serviceName": stable, "appendHeaders": headers, "percent": rest},
        ],
    }


def _iter_main_paths(route: Raw, ingress: Raw) -> Iterator[Raw]:
    """Yield the paths that split the Route's own hosts, as opposed to those of a tag."""
    name = ref_of(ingress).name if ingress else ""
    public = get_text(route, "status", "url").partition("//")[2]
    for rule in list_items(ingress.get("spec"), "rules"):
        hosts = rule.get("hosts") or ()
        if public in hosts or any(service_hosts.get_name(host) == name for host in hosts):
            paths = list_items(rule.get("http"), "paths")
            yield from (path for path in paths if not (path.get("headers") or path.get("path")))


def _sum_shares(path: Raw) -> Counter[str]:
    """Return the percentage of each backend of a KIngress path.

    The only backend of a path may omit its percentage.
    """
    shares, splits = Counter[str](), list(list_items(path, "splits"))
    for split in splits:
        default = FULL_PERCENT if len(splits) == 1 else 0
        shares[split.get("serviceName") or ""] += split.get("percent") or default
    return shares
