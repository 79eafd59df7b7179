"""Decide which Revision is current after a Configuration is restored from a backup.

Revisions are numbered by their Configuration's `metadata.generation`, which a restore resets to 1.
Without a correction, the oldest Revision would pass for the current one and get its traffic. This
module finds the right number, and `extensions.serving.generations` stores it as an offset.
"""

from collections.abc import Iterator, Sequence

from ingressctl.api import backups
from ingressctl.api.knative import names
from ingressctl.api.refs import Raw, annotations_of, labels_of, ref_of
from ingressctl.extensions.serving import generations
from ingressctl.extensions.serving.resources import KINGRESS, KSERVICE, ROUTE
from ingressctl.sources.knative.common import labeler
from ingressctl.sources.knative.common.reconciliation import Reconciliation
from ingressctl.sources.knative.configuration import templates
from ingressctl.sources.knative.route import rollout


def resume_numbering(state: Reconciliation, revisions: Sequence[Raw]) -> None:
    """Record the generation offset of a restored Configuration, once. Raises TemplateError.

    The newest Revision stays current if it has the Configuration's template. Otherwise the next
    number is used. A name that traffic refers to is never reused, even if its Revision is missing.
    """
    if generations.get_offset(state.obj) is not None or not _is_restored(state, revisions):
        return
    newest = max(revisions, key=generations.get_revision_number, default={})
    last_stored = generations.get_revision_number(newest)
    last_used = max((last_stored, *_list_routed_numbers(state)))
    has_last_revision = bool(newest) and last_stored == last_used
    is_current = has_last_revision and _has_template(state, newest)
    state.obj = generations.with_offset(state.obj, last_used if is_current else last_used + 1)
    state.status["annotations"] = state.obj["status"]["annotations"]


def select_fallbacks(state: Reconciliation, revisions: Sequence[Raw]) -> list[Raw]:
    """Return the Revisions that may become the latest ready one in place of the current one.

    Restored pods start in any order. Of the restored Revisions, only one that was served as the
    latest qualifies, so that an abandoned canary gets no traffic for being ready first.
    """
    inherited = {ref_of(obj).name for obj in revisions if generations.is_inherited(obj, state.obj)}
    if not inherited or generations.get_offset(state.obj) is None:
        return list(revisions)
    known = map(state.status.get, ("latestReadyRevisionName", "latestCreatedRevisionName"))
    excluded = inherited.difference(known, _list_served_as_latest(state))
    return [obj for obj in revisions if ref_of(obj).name not in excluded]


def _is_restored(state: Reconciliation, revisions: Sequence[Raw]) -> bool:
    """Recognize a restore by Revisions that name another UID, or by the backup tool's label."""
    if any(generations.is_inherited(revision, state.obj) for revision in revisions):
        return True
    # The label stays forever, so it counts only while the status is missing or from the backup.
    has_own_status = 0 < generations.get_observed(state.obj) <= generations.get_current(state.obj)
    return not has_own_status and bool(backups.get_restore_name(state.obj))


def _has_template(state: Reconciliation, revision: Raw) -> bool:
    """Return whether the Configuration's current template would produce this Revision."""
    template = templates.get_template(state.obj)
    labels = backups.keep_labels(labels_of(template), None)
    return (
        labels.items() <= labels_of(revision).items()
        and annotations_of(template).items() <= annotations_of(revision).items()
        and templates.is_equivalent(
            state, {"spec": template.get("spec")}, {"spec": revision.get("spec")}
        )
    )


def _list_routed_numbers(state: Reconciliation) -> Iterator[int]:
    """Yield the numbers in the generated Revision names that a Service or Route has in its spec."""
    routes = (state.get(ROUTE, name) for name in labeler.get_routes(state.obj))
    for referrer in filter(None, (state.get(KSERVICE, state.name), *routes)):
        for target in labeler.list_traffic({"spec": referrer.get("spec")}):
            name = str(target.get("revisionName") or "")
            digits = name.rpartition("-")[2]
            if digits.isdecimal() and name == names.build_child_name(state.name, f"-{digits}"):
                yield int(digits)


def _list_served_as_latest(state: Reconciliation) -> Iterator[str]:
    """Yield the newest Revision in each KIngress's rollout annotation, which a backup keeps."""
    for route in labeler.get_routes(state.obj):
        text = annotations_of(state.get(KINGRESS, route) or {}).get(rollout.ANNOTATION, "")
        for entry in rollout.parse(text).configurations:
            if entry.configuration_name == state.name:
                yield from (share.revision_name for share in entry.revisions[-1:])
