"""Give each backend of a split a cluster of its own, and find those clusters in a stored route.

Envoy has statistics per cluster. Envoy Gateway merges a rule's backends into one cluster unless one
of them has a filter, and names the clusters by position. With `mergeBackends` in the EnvoyProxy, a
backend without a filter is instead served by a cluster that is named after its Service.
"""

import re
from collections.abc import Iterator, Sequence

from ingressctl.api.formats import request_metrics
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.formats.request_metrics import Series
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.model import Rule, Service
from ingressctl.providers.gateway_api.inactive_rules import is_inactive, is_probe

_MARKER = {
    "type": "RequestHeaderModifier",
    "requestHeaderModifier": {"remove": ["X-Ingressctl-Counted"]},
}
"""A filter without effect, since no request has this header."""
_WHOLE_RULE = re.compile(r"/rule/\d+$")


def separate(rules: Sequence[Rule], built: Sequence[Raw]) -> list[Raw]:
    """Return the built rules with a cluster for each backend of a split."""
    return [
        _mark_backends(body) if len(rule.splits) > 1 else body
        for rule, body in zip(rules, built, strict=True)
    ]


def _mark_backends(rule: Raw) -> Raw:
    backends = [{**ref, "filters": ref.get("filters") or [_MARKER]} for ref in rule["backendRefs"]]
    return {**rule, "backendRefs": backends}


def list_clusters(backend: Service, route: Raw) -> list[str] | None:
    """Return the clusters that serve a backend, or None if it shares one with another backend."""
    ref, clusters = ref_of(route), []
    for position, rule in enumerate(list_items(route.get("spec"), "rules")):
        if is_probe(rule) or is_inactive(rule):
            continue
        name = f"httproute/{ref.namespace}/{ref.name}/rule/{position}"
        for index, item in enumerate(list_items(rule, "filters")):
            mirror = get_mapping(item, "requestMirror", "backendRef")
            if _is_backend(mirror, backend, ref.namespace):
                clusters.append(f"{name}-mirror-{index}")
        active = {
            index: ref
            for index, ref in enumerate(list_items(rule, "backendRefs"))
            if ref.get("weight") != 0
        }
        own = [index for index, item in active.items() if _is_backend(item, backend, ref.namespace)]
        if not own:
            continue
        if any(backend_ref.get("filters") for backend_ref in active.values()):
            clusters += [f"{name}/backend/{index}" for index in own]
        elif len(own) == len(active):
            clusters.append(name)
        else:
            return None
    return clusters


def select_series(backend: Service, clusters: Sequence[str]) -> Iterator[Series]:
    """Yield the series of a backend's clusters, and of those that `mergeBackends` would use.

    The controller reads no EnvoyProxy. Only one of the two forms exists, so none counts twice.
    """
    yield from map(request_metrics.select_envoy_cluster, clusters)
    if any(map(_WHOLE_RULE.search, clusters)):
        prefix = request_metrics.escape(f"service/{backend.namespace}/{backend.name}/")
        yield request_metrics.select_envoy_clusters(f"{prefix}.*")


def _is_backend(reference: Raw, backend: Service, namespace: str) -> bool:
    return Service(reference.get("namespace") or namespace, reference.get("name") or "") == backend
