"""Read the status of a Deployment or Knative Service, once it is about the desired template."""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import get_mapping, get_text
from ingressctl.api.knative.names import build_revision_name
from ingressctl.api.observed_generation import get_generation
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.drift import workloads
from ingressctl.core.kinds import KNATIVE_SERVICE
from ingressctl.core.results.outcome import Child
from ingressctl.sources.kserve.inferenceservice.scope import ServiceScope
from ingressctl.sources.kserve.rollouts.knative import (
    revision_state,
)


def get_current_status(scope: ServiceScope, ref: Ref, children: Iterable[Child]) -> Raw:
    """Return a workload's status, or {} unless it describes the desired template."""
    stored = scope.reader.get(ref)
    if stored is None:
        return {}
    if "workloads" in scope.reader.settings.write:
        desired = next((child.body for child in children if child.ref == ref), None)
        if desired is None or not workloads.has_desired_template(stored, desired):
            return {}
    status = stored.get("status") or {}
    if not status and scope.is_fresh and ref.group_kind == KNATIVE_SERVICE:
        return {"latestCreatedRevisionName": build_revision_name(ref.name)}  # a baseline of files
    is_current = (status.get("observedGeneration") or 0) >= get_generation(stored)
    return status if is_current or _has_only_new_traffic(scope, stored) else {}


def _has_only_new_traffic(scope: ServiceScope, workload: Raw) -> bool:
    """Return whether a Knative Service's last revision still has the Service's template.

    Each step changes the Service's generation. If that hid the canary until Knative caught up,
    the canary would be withheld, which changes the generation again.
    """
    revision = revision_state.read(scope, get_text(workload, "status", "latestCreatedRevisionName"))
    return bool(revision.raw) and revision.has_template(get_mapping(workload, "spec", "template"))
