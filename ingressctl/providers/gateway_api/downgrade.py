"""Rewrite generated HTTPRoute rules so that a given implementation accepts them.

An unsupported feature is replaced with an equivalent where one exists. Otherwise it is left out
and reported, because some implementations stop updating the whole Gateway for one invalid route.

Routes for a mesh keep all features, because the Gateway's implementation does not serve them.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from ingressctl.api.gateway_features import Feature, Implementation
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.providers.gateway_api import features

Losses = dict[str, str]
"""The omitted features, with their remedies."""

_HEADER_FIELDS = {
    "RequestHeaderModifier": "requestHeaderModifier",
    "ResponseHeaderModifier": "responseHeaderModifier",
}
_REVISION_HEADER = "Knative-Serving-Revision"
_OWN_POLICY = "configure this with the implementation's own policy resources"
_OTHER_GATEWAY = "use another Gateway API implementation, or the envoy provider"


def downgrade_rule(rule: Raw, implementation: Implementation, losses: Losses) -> Raw:
    """Return the rule without the features that the implementation lacks, and record the losses."""
    if not implementation.name:
        return rule
    result = dict(rule)
    if implementation.lacks(Feature.BACKEND_FILTERS):
        _move_backend_filters(result, "RequestHeaderModifier", losses)
    if implementation.lacks_backend_responses:
        _move_backend_filters(result, "ResponseHeaderModifier", losses)
    if implementation.lacks(Feature.FULL_REWRITE):
        _replace_full_rewrite(result)
    if implementation.lacks(Feature.TIMEOUT) and result.pop("timeouts", None):
        losses[Feature.TIMEOUT.description] = _OWN_POLICY
    result["filters"] = list(_select_filters(result.get("filters") or (), implementation, losses))
    return {name: value for name, value in result.items() if value}


def report_losses(owner: Ref, implementation: Implementation, losses: Losses) -> Iterator[Finding]:
    """Yield a finding for each loss."""
    for what, remedy in losses.items():
        text = f"{what} on {implementation.title}"
        yield Finding.of(
            codes.UNSUPPORTED_FEATURE, owner, provider="gateway_api", what=text, remedy=remedy
        )


def _select_filters(
    filters: Iterable[Raw], implementation: Implementation, losses: Losses
) -> Iterator[Raw]:
    has_mirror = False
    for item in filters:
        feature = features.BY_FILTER_TYPE.get(item["type"])
        if feature is Feature.MIRROR and not implementation.lacks(feature):
            feature, has_mirror = Feature.MULTIPLE_MIRRORS if has_mirror else feature, True
        if feature and implementation.lacks(feature):
            losses[feature.description] = _OWN_POLICY if feature is Feature.CORS else _OTHER_GATEWAY
        else:
            yield item


def _replace_full_rewrite(rule: dict[str, Any]) -> None:
    """Match an exact path as a prefix, so that replacing the prefix gives the same result."""
    for index, item in enumerate(filters := list(rule.get("filters") or ())):
        if path := ((item.get("urlRewrite") or {}).get("path") or {}).get("replaceFullPath"):
            modifier = {"type": "ReplacePrefixMatch", "replacePrefixMatch": path}
            filters[index] = {**item, "urlRewrite": {**item["urlRewrite"], "path": modifier}}
            rule["filters"] = filters
            rule["matches"] = [
                {**match, "path": {**match["path"], "type": "PathPrefix"}}
                for match in rule["matches"]
            ]


def _move_backend_filters(rule: dict[str, Any], kind: str, losses: Losses) -> None:
    """Remove one kind of filter from the backends, and set their shared headers on the rule."""
    backends: Sequence[Raw] = rule.get("backendRefs") or ()
    by_share = sorted(backends, key=lambda backend: -backend.get("weight", 1))
    each = [_read_headers(backend.get("filters") or (), kind) for backend in by_share]
    if headers := _select_shared_headers(each, losses):
        rule["filters"] = _set_headers(rule.get("filters") or (), kind, headers)
    rule["backendRefs"] = [_remove_filter(backend, kind) for backend in backends]


def _remove_filter(backend: Raw, kind: str) -> Raw:
    kept = [item for item in backend.get("filters") or () if item["type"] != kind]
    fields = {name: value for name, value in backend.items() if name != "filters"}
    return {**fields, "filters": kept} if kept else fields


def _select_shared_headers(each: Sequence[Mapping[str, str]], losses: Losses) -> dict[str, str]:
    """Return the headers for all backends, given those of each, with the largest share first.

    The revision header is always set. Without it, the activator would fail the request, or forward
    it to whichever revision the client names.
    """
    shared = {}
    for name, value in {
        key: text for headers in reversed(each) for key, text in headers.items()
    }.items():
        if all(headers.get(name) == value for headers in each):
            shared[name] = value
        elif name == _REVISION_HEADER:
            shared[name] = value
            losses[f"the traffic split of requests through the activator (all go to {value})"] = (
                "keep the activator out of the path: give each revision the annotations "
                'autoscaling.knative.dev/min-scale: "1" and '
                'autoscaling.knative.dev/target-burst-capacity: "0"'
            )
        else:
            losses[f"the header {name} for each backend of a traffic split"] = _OTHER_GATEWAY
    return shared


def _read_headers(filters: Iterable[Raw], kind: str) -> dict[str, str]:
    modifiers = (item.get(_HEADER_FIELDS[kind]) or {} for item in filters)
    return {
        header["name"]: header["value"] for item in modifiers for header in item.get("set") or ()
    }


def _set_headers(filters: Sequence[Raw], kind: str, headers: Mapping[str, str]) -> list[Raw]:
    """Return the filters with the headers merged into the modifier of this kind.

    A rule can have only one filter of each kind.
    """
    field = _HEADER_FIELDS[kind]
    modifier: Raw = next((item[field] for item in filters if item["type"] == kind), {})
    merged = {**_read_headers(filters, kind), **headers}
    items = [{"name": name, "value": value} for name, value in sorted(merged.items())]
    others = (item for item in filters if item["type"] != kind)
    return [{"type": kind, field: {**modifier, "set": items}}, *others]
