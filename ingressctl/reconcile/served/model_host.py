"""Add a reconciled object to the model host, and report the result in its status.

This runs on the routes that proxies will serve, including retained ones, so a service that is
unready or failing still follows changes to its model names and to tenant policies.
"""

from collections.abc import Mapping
from typing import Any

from ingressctl.api import limits
from ingressctl.api import model_host as api
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import findings
from ingressctl.core.provider import get_traits
from ingressctl.core.results.outcome import Event, Finding, Outcome
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.model_host import Joined
from ingressctl.core.status import conditions
from ingressctl.extensions.model_host import membership, model_names
from ingressctl.extensions.second_hop import envoy_hop
from ingressctl.finding_codes import codes
from ingressctl.reconcile.served.state import Served

_REASONS = {model_names.IN_USE: "ModelInUse", model_names.NOT_ALLOWED: "ModelNotAllowed"}


def restrict(served: Served, reader: Reader) -> Served:
    """Add the owner's models to its xDS routes, and the ModelsPublished condition to its status."""
    obj, outcome = served.obj, served.outcome
    join = served.source and served.source.hosts.join_model_host
    if not (join and (outcome.provider or served.proxied)):
        return served
    joined = join(obj, served.proxied, reader)
    if joined.names and served.choice and served.choice.omits_default:
        text = "the model host is served at a gateway that the service has not selected"
        finding = membership.report_unpublished(obj, text, "select all default gateways")
        joined = Joined(tuple(map(membership.remove_models, served.proxied)), findings=(finding,))
    if served.source and served.source.writes.policy.is_foreign:  # KServe writes its status
        outcome = replace(outcome, status=None)
    if api.lists_models(obj):
        joined = replace(joined, findings=_find_obstacles(obj, outcome, joined, reader))
    found = (*served.findings, *joined.findings)
    outcome = served.outcome if outcome.status is None else _report(obj, outcome, joined)
    return replace(served, outcome=outcome, proxied=joined.routes, findings=found)


def _find_obstacles(
    obj: Raw, outcome: Outcome, joined: Joined, reader: Reader
) -> tuple[Finding, ...]:
    """Return why models are not published. A service that is starting just has no route yet."""
    name = outcome.provider
    is_able = get_traits(reader.providers.get(name)).has_model_host or envoy_hop.find(name, reader)
    if name in reader.providers and not is_able:
        what = "routing by model name"
        remedy = f"set the chart value {envoy_hop.CHART_VALUE}, or use the service's own URL"
        return (
            Finding.of(
                codes.UNSUPPORTED_FEATURE, ref_of(obj), provider=name, what=what, remedy=remedy
            ),
        )
    is_ready = conditions.get_status(outcome.status or {}, "Ready") == "True"
    if joined.names or joined.findings or not is_ready:
        return joined.findings
    remedy = "give the service a public domain, or remove the annotation"
    return (membership.report_unpublished(obj, "the service has no public host", remedy),)


def _report(obj: Raw, outcome: Outcome, joined: Joined) -> Outcome:
    if outcome.status is None:
        return outcome
    if not (joined.names or joined.findings):
        if conditions.get_status(outcome.status, conditions.MODELS_PUBLISHED):
            status = conditions.omit_conditions(outcome.status, (conditions.MODELS_PUBLISHED,))
            return replace(outcome, status=status)
        return outcome
    condition, events = _build_condition(joined), outcome.events
    stored = conditions.get_condition(obj.get("status") or {}, conditions.MODELS_PUBLISHED)
    if joined.findings and stored.get("message") != condition["message"]:
        events += (Event("Warning", condition["reason"], condition["message"]),)
    return replace(outcome, status=_with_condition(outcome.status, condition), events=events)


def _build_condition(joined: Joined) -> dict[str, str]:
    condition = {"type": conditions.MODELS_PUBLISHED, "status": "True", "severity": "Info"}
    if not joined.findings:
        return condition
    return {
        **condition,
        "status": "False",
        "reason": _REASONS.get(joined.findings[0].code, "ModelsNotPublished"),
        "message": limits.shorten("; ".join(map(findings.format_message, joined.findings))),
    }


def _with_condition(status: Mapping[str, Any], condition: Mapping[str, str]) -> Mapping[str, Any]:
    """Set the condition. Ready is left alone, because only the source knows what it depends on."""
    others = conditions.omit_conditions(status, (conditions.MODELS_PUBLISHED,))["conditions"]
    return {**status, "conditions": sorted((*others, condition), key=lambda item: item["type"])}
