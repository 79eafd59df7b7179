"""Name the fields of a model that another writer has set, and that an apply may not reset."""

from collections.abc import Iterator

from ingressctl.api.formats.mappings import get_mapping, iter_leaves
from ingressctl.api.formats.messages.spelling import format_list
from ingressctl.api.refs import Raw, labels_of, ref_of
from ingressctl.plan.manifests import deployer_habits
from ingressctl.plan.manifests.last_applied import Method
from ingressctl.plan.manifests.loader import Diagnostic, Document
from ingressctl.plan.manifests.three_way_merge import ThreeWayMerge

_GROUPS = ("serving.kserve.io", "serving.knative.dev")
_MAX_FIELDS = 3
_KEPT_REMEDY = "set the field in the manifest, or remove it with kubectl edit"
_KEPT_BY_HELM = "Helm 3 removes the field if the previous chart had it, whoever set it last"
_CONDITIONS = {
    Method.SERVER_SIDE: "server-side apply fails unless it forces conflicts",
    Method.HELM: "Helm resets a field only if its value in the chart changes",
}


def report(live: Raw, document: Document, merged: Raw) -> Iterator[Diagnostic]:
    """Yield a notice for each writer whose fields stay, or conflict with the manifest."""
    ref = ref_of(live)
    if deployer_habits.is_skipped_by_flux(live, document.obj):
        text = f"{ref}: Flux does not update it, so the manifest has no effect"
        yield Diagnostic(text, f"remove {deployer_habits.FLUX_POLICY} to apply it", document.origin)
        return
    if ref.group not in _GROUPS:
        return
    label = deployer_habits.INSTANCE_LABEL
    if deployer_habits.has_tracking_label(live) is None and label not in labels_of(document.obj):
        text = f"{ref}: assuming that Argo CD adds the label {label} again"
        yield Diagnostic(text, "take the dump with --show-managed-fields", document.origin)
    merge = ThreeWayMerge(live, document.obj)
    written, result = (dict(iter_leaves(obj.get("spec"), "spec")) for obj in (document.obj, merged))
    condition = _CONDITIONS.get(merge.last.method)
    for manager, part in merge.iter_foreign_parts():
        owned = dict(iter_leaves(get_mapping(part, "spec"), "spec"))
        if kept := sorted((owned.keys() & result.keys()) - written.keys()):
            claim = f"the apply keeps {format_list(kept, _MAX_FIELDS)}, set by {manager}"
            text, remedy = f"{ref}: {claim}", _KEPT_REMEDY
            if merge.last.method is Method.HELM:
                text, remedy = f"{ref}: assuming that {claim}", _KEPT_BY_HELM
            yield Diagnostic(text, remedy, document.origin)
        changed = [path for path in owned if path in written and owned[path] != result.get(path)]
        if changed and condition:
            text = f"{ref}: assuming that the apply resets {format_list(changed, _MAX_FIELDS)}"
            yield Diagnostic(f"{text}, set by {manager}", condition, document.origin)
