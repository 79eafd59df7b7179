"""Report a private service or graph whose Knative Services stay public beside KServe.

KServe passes on only Knative's visibility label, and none to the leftovers of removed components.
ingressctl can close those hosts only if it is Knative's networking layer.
"""

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api.kserve.config.configmaps import ConfigError
from ingressctl.api.kserve.inferenceservices import (
    CLUSTER_LOCAL,
    KNATIVE_VISIBILITY,
    OPTIONAL_COMPONENTS,
)
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, kind_of, labels_of, owner_of, ref_of
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Outcome
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.source import cluster_local, privacy_signs
from ingressctl.core.status import conditions
from ingressctl.extensions import enforceability

REASON = "VisibilityNotEnforced"


def report(obj: Raw, outcome: Outcome, reader: Reader) -> Outcome:
    """Make a private owner unready while Knative publishes one of its Services."""
    if not reader.settings.controller.follows_workloads:
        return outcome
    is_marked = cluster_local.is_marked_private(obj)
    if not (is_marked or privacy_signs.find_unenforced_privacy_setting(obj, reader)):
        return outcome
    if outcome.status is None or not outcome.ready_condition:
        return outcome
    for service in _iter_public_services(obj, reader):
        if remedy := _suggest_fix(obj, service):
            message = f"{service} is still public; {remedy}"
            status = conditions.mark_false(
                outcome.status, outcome.ready_condition, reason=REASON, message=message
            )
            return replace(outcome, status=status)
    return outcome


def _iter_public_services(obj: Raw, reader: Reader) -> Iterator[Ref]:
    with suppress(ConfigError):  # the reconciler reports it
        for stored in sorted(reader.owned(owner_of(obj)), key=ref_of):
            if kind_of(stored) != KNATIVE_SERVICE:
                continue
            is_local = knative_hosts.is_local(labels_of(stored), reader=reader)
            if not is_local and enforceability.has_foreign_hosts(stored, reader):
                yield ref_of(stored)


def _suggest_fix(obj: Raw, service: Ref) -> str:
    """Return what the user has to do, or "" if KServe is about to make the Service private."""
    if not cluster_local.has_knative_local_label(obj):
        return f"KServe needs the label {KNATIVE_VISIBILITY}: {CLUSTER_LOCAL} on {ref_of(obj)}"
    component = service.name.removeprefix(f"{ref_of(obj).name}-")
    if component in OPTIONAL_COMPONENTS and obj["spec"].get(component) is None:
        return f"KServe left it behind when the {component} was removed, so delete it"
    return ""
