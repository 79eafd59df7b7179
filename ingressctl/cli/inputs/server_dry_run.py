"""Ask a cluster whether it would accept the changed objects, and which defaults it would set.

The built-in rules apply instead without the permission to create or patch the object, if the
namespace does not exist yet, if a webhook fails, or if the input also edits KServe's or Knative's
configuration. The cluster's warnings become IC1311, unless they repeat one of the preview's own
findings.
"""

import re
from typing import TYPE_CHECKING

from ingressctl.api.formats.mappings import omit_empty, omit_keys
from ingressctl.api.formats.merge_patch import build_merge_patch
from ingressctl.api.formats.messages import masking
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, annotations_of, labels_of
from ingressctl.api.schemas import kserve_fields
from ingressctl.cli import options
from ingressctl.cli.inputs import cluster_reader
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.output.console import Printer
from ingressctl.core.controllers.controller import Controller
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.results.outcome import Finding
from ingressctl.finding_codes import codes
from ingressctl.plan.checks.infrastructure.installation import UPDATE_CRDS
from ingressctl.plan.manifests.last_applied import Method
from ingressctl.plan.manifests.overlay import InputObject
from ingressctl.plan.manifests.three_way_merge import ThreeWayMerge
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.admission.admission_review import ReviewResult
from ingressctl.reconcile.resources import kinds

if TYPE_CHECKING:
    from ingressctl.cluster.client.dry_runs import Verdict, Write

_GROUPS = ("serving.kserve.io", "serving.knative.dev")
_ECHOED_OBJECT = re.compile(r'.*?Invalid value: ".*": (?=strict decoding error)', re.DOTALL)
"""The API server quotes the whole object before it names an unknown field."""
_MAX_MESSAGE = 1000


def add_verdicts(
    context: CommandContext, base: options.BaselineFlags, printer: Printer
) -> CommandContext:
    """Return the context with the cluster's verdicts, and report the objects that have none."""
    from ingressctl.cluster.client import dry_runs
    from ingressctl.cluster.client.connection import ClusterAccessError

    changed = [item for item in context.overlay.inputs if _is_changed(item)]
    items = [item for item in changed if _is_submitted(item, context)]
    if not items:
        return context
    if any(_configures_webhooks(item, context) for item in changed):
        _report_fallback("the change also edits the webhooks' configuration", printer)
        return context
    try:
        verdicts = dry_runs.submit(
            [_build_write(item) for item in items],
            cluster_reader.to_kubeconfig_selection(base),
            seconds=cluster_reader.parse_duration(base.request_timeout),
        )
    except ClusterAccessError as error:
        _report_fallback(str(error), printer)
        return context
    results = list(zip(items, verdicts, strict=True))
    if failures := [
        f"{item.ref}: {verdict.failure}" for item, verdict in results if verdict.failure
    ]:
        more = f", and {len(failures) - 1} more" if failures[1:] else ""
        _report_fallback(f"{_shorten(failures[0])}{more}", printer)
    reviews = {
        item.ref: _to_review(item, verdict, context.settings.controller)
        for item, verdict in results
        if not verdict.failure
    }
    return replace(context, overlay=replace(context.overlay, verdicts=reviews))


def _is_changed(item: InputObject) -> bool:
    if item.before is None or item.has_incomplete_canary:
        return True
    return _get_written(item.obj) != _get_written(item.before)


def _get_written(obj: Raw) -> Raw:
    """Return the fields that a manifest sets."""
    metadata = {"labels": labels_of(obj), "annotations": annotations_of(obj)}
    return {"metadata": metadata, **{key: obj[key] for key in ("spec", "data") if key in obj}}


def _is_submitted(item: InputObject, context: CommandContext) -> bool:
    kind = item.ref.group_kind
    if item.ref.group not in _GROUPS or kind not in kinds.BY_IDENTITY:
        return False
    is_compared = item.ref not in context.overlay.unread and kind not in context.forbidden
    is_served = kind not in context.settings.absent
    return is_compared and is_served and not admission_review.check_limits(item.obj)


def _configures_webhooks(item: InputObject, context: CommandContext) -> bool:
    """Return whether the cluster would judge by a configuration that the change replaces."""
    namespaces = (context.settings.config_namespace, context.settings.knative_namespace)
    return item.ref.group_kind == CONFIG_MAP and item.ref.namespace in namespaces


def _build_write(item: InputObject) -> Write:
    from ingressctl.cluster.client.dry_runs import Write

    ref, written = item.ref, _get_written(item.build_request())
    version = str(item.obj["apiVersion"]).rpartition("/")[2]
    path = kinds.BY_IDENTITY[ref.group_kind].path(version, ref.namespace)
    if item.before and item.manifest:
        merge = ThreeWayMerge(item.before, item.manifest)
        # A dry run cannot first take over the fields of other managers, as Flux does.
        if merge.last.method is Method.SERVER_SIDE and len(merge.last.managers) == 1:
            body, applier = merge.build_submitted(), merge.last.managers[0].name
            return Write(f"{path}/{ref.name}", body, is_patch=True, applier=applier)
    if item.before is not None:
        patch = build_merge_patch(written, _get_written(item.before))
        return Write(f"{path}/{ref.name}", patch, is_patch=True)
    identity = {"apiVersion": item.obj["apiVersion"], "kind": ref.kind}
    metadata = {"name": ref.name, **written["metadata"]}
    return Write(path, {**identity, **written, "metadata": metadata}, is_patch=False)


def _to_review(item: InputObject, verdict: Verdict, controller: Controller) -> ReviewResult:
    if verdict.stored is None:
        message = _shorten(_ECHOED_OBJECT.sub("", verdict.rejection, count=1))
        rejection = Finding.of(
            codes.REJECTED_AT_ADMISSION,
            item.ref,
            text=f"the cluster rejects it: {message}",
            remedy=_suggest_fix(message, item.obj, controller),
        )
        return ReviewResult(item.obj, (rejection,))
    # The UID and times of a dry run are invented, and would make a new object look stored.
    written = _get_written(verdict.stored)
    kept = omit_keys(item.obj["metadata"], *written["metadata"])
    metadata = {**kept, **omit_empty(**written["metadata"])}
    warnings = tuple(
        Finding.of(codes.CLUSTER_WARNS, item.ref, text=_shorten(text)) for text in verdict.warnings
    )
    return ReviewResult({**item.obj, **written, "metadata": metadata}, warnings=warnings)


def _suggest_fix(message: str, obj: Raw, controller: Controller) -> str:
    found = re.search(r'unknown field "([^"]+)"|\.(spec\S+): field not declared', message)
    if found and (since := kserve_fields.find_first_release(obj["kind"], found[1] or found[2])):
        if not controller.workloads.varies_by_release:
            return UPDATE_CRDS
        return f"remove the field, which needs KServe {since.name}"
    return "correct the manifest; kubectl apply would fail with the same message"


def _shorten(message: str) -> str:
    text = masking.mask_text(" ".join(message.split()))
    return text if len(text) <= _MAX_MESSAGE else f"{text[:_MAX_MESSAGE]}..."


def _report_fallback(reason: str, printer: Printer) -> None:
    printer.info(
        f"notice: no server-side dry run ({reason}); using the built-in rules for validation and "
        "defaults"
    )
