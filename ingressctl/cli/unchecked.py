"""Report the changes between the baseline and the input that nothing evaluates."""

import os.path
from collections.abc import Iterable, Iterator, Sequence
from functools import partial

from ingressctl.api.formats.mappings import group_by
from ingressctl.api.kserve import inferenceservices, kserve_controller
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, Ref, controller_of, kind_of, ref_of, uid_of
from ingressctl.cli import diagnostics, options
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.inputs.loaded_manifests import LoadedManifests
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes, symptoms
from ingressctl.plan.checks import finding_report, installed_crds
from ingressctl.plan.coverage import gaps, moved_calls, objects, unrendered
from ingressctl.plan.coverage.gaps import Gap
from ingressctl.plan.coverage.objects import Accounting, ObjectChange
from ingressctl.plan.installation import unused_providers
from ingressctl.plan.manifests import overlay, ownership
from ingressctl.plan.manifests.loader import Document
from ingressctl.plan.repository.unrendered import Unrendered
from ingressctl.plan.simulate import openshift_ai
from ingressctl.plan.traffic.report import TrafficReport
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.pipeline import ReconcileResult
from ingressctl.sources import registry

_FOLLOWED_SETTINGS = {
    "release": "kserve_release",
    "--kserve-release": "kserve_release",
    "--compat": "compat",
    "--provider": "provider",
    "--providers": "provider",
}
"""The edits of a controller that are evaluated if the two sides differ in this setting."""


def find(
    context: CommandContext,
    result: Snapshot,
    traffic: TrafficReport | None,
    flags: options.ExitFlags,
    steps: Sequence[ReconcileResult] = (),
    known: Sequence[Finding] = (),
) -> tuple[Finding, ...]:
    """Return one finding per cause. `result`, `steps` and `known` come from the simulation."""
    if not (context.on_cluster or context.base_files):
        return ()
    changes = traffic.changes if traffic else ()
    lost = {change.owner for change in changes if change.kind == "lost"}
    rejected = [item.obj for item in context.overlay.inputs if result.get(item.ref) is None]
    after = result.overlay(rejected) if rejected else result
    accounting = Accounting(
        context.overlay.base,
        after,
        lost=lost,
        is_complete=_is_live(context),
        is_unknown=partial(_has_unknown_routes, after, context),
        is_picker_rule=partial(_is_picker_rule, context),
        is_absent_field=partial(_is_absent_field, context),
        is_routed=partial(_is_routed, traffic),
        may_be_openshift_ai=openshift_ai.may_be_installed(after, context.settings),
        has_kserve=context.settings.controller.release is not None,
        failing=_list_failing(context, result, steps),
    )
    # Collect the gaps of changed objects, then those of input that could not be compared.
    found = [gap for change in _iter_changes(context) for gap in accounting.iter_gaps(change)]
    found += (
        gap for item in _iter_shadowed(context) for gap in accounting.iter_shadowed_gaps(item)
    )
    found += _iter_uncompared(context, accounting)
    found += _iter_unpruned(context, accounting)
    found += _iter_unrendered(context, accounting)
    found += _iter_unknown_upgrade(context)
    found += _iter_deleted_runtimes(context, steps)
    found += _iter_moved_calls(context, result, traffic, known)
    # Report them at the files that the change touches.
    found = [_name_changed_files(gap, context) for gap in _drop_followed(found, context, result)]
    suppressions = diagnostics.parse_ignores(flags)
    if found:
        suppressions += finding_report.read_suppressions(context.overlay.snapshot)
    return tuple(gaps.to_findings(found, suppressions))


def _drop_followed(
    found: Iterable[Gap], context: CommandContext, result: Snapshot
) -> Iterator[Gap]:
    platform = context.overlay.base_platform
    followed = {name for name, setting in _FOLLOWED_SETTINGS.items() if setting in platform}
    for gap in found:
        if gap.cause != objects.CONTROLLER_SETTINGS:
            yield gap
            continue
        states = context.read(context.overlay.base), context.read(result)
        evaluated = followed.union(unused_providers.iter_cleaned_flags(gap.ref, *states))
        if details := tuple(name for name in gap.details if name not in evaluated):
            yield replace(gap, details=details)


def _iter_unknown_upgrade(context: CommandContext) -> Iterator[Gap]:
    """Yield an upgrade to a release that is predicted as another one, because it is not known."""
    version = context.settings.kserve_release
    if "kserve_release" in context.overlay.base_platform and kserve_controller.is_unknown(version):
        # A chart's only object among the inputs is the ConfigMap that stands for its values.
        by_name = {item.ref.name: item.origin for item in context.overlay.inputs}
        origin = by_name.get(kserve_controller.NAME) or by_name.get(configmaps.NAME)
        origins = (origin,) if origin else ()
        yield Gap(Ref("", "Release", "", "kserve"), objects.UNKNOWN_RELEASE, origins, (version,))


def _iter_deleted_runtimes(
    context: CommandContext, steps: Sequence[ReconcileResult]
) -> Iterator[Gap]:
    """Yield the services whose runtime is deleted, and for which another one is only assumed."""
    overlaid, base = context.overlay, context.overlay.base_simulation
    runtimes = [ref for ref in sorted(overlaid.deleted) if ref.kind.endswith("ServingRuntime")]
    assumed = _list_assumed_runtimes(steps) - _list_assumed_runtimes(base.steps if base else ())
    for ref in sorted(filter(overlaid.base.get, assumed)):
        visible = (runtime for runtime in runtimes if runtime.namespace in ("", ref.namespace))
        if origins := tuple(filter(None, map(context.base_origins.get, visible))):
            yield Gap(ref, objects.RUNTIME_DELETED, origins, (str(ref),))


def _iter_moved_calls(
    context: CommandContext,
    result: Snapshot,
    traffic: TrafficReport | None,
    known: Sequence[Finding],
) -> Iterator[Gap]:
    """Yield the callers that move to an unknown host, except in a revert or a reported failure."""
    skipped = {item.refs[0] for item in known if item.code in symptoms.FAILED_CALL}
    skipped |= context.settings.reverted
    before, after = context.read(context.overlay.base), context.read(result)
    for change in _iter_changes(context):
        if change.ref not in skipped and result.get(change.ref):
            yield from moved_calls.iter_gaps(change, before, after, partial(_is_routed, traffic))


def _list_assumed_runtimes(steps: Iterable[ReconcileResult]) -> set[Ref]:
    """Return the services whose runtime the files do not define."""
    findings = (finding for step in steps for finding in step.outcome.findings)
    return {item.refs[0] for item in findings if item.code == codes.DEFAULT_RUNTIME_ASSUMED}


def _name_changed_files(gap: Gap, context: CommandContext) -> Gap:
    """Return the gap with the changed files as its origins.

    An object can change through a patch, a values file or its deployer, while its own file stays.
    """
    files = context.changed_files
    origins = files.trace_all(gap.origins) or (files.list_read() if gap.origins else ())
    return replace(gap, origins=tuple(origins or gap.origins))


def _list_failing(
    context: CommandContext, result: Snapshot, steps: Sequence[ReconcileResult]
) -> set[Ref]:
    """Return the objects that fail in the baseline, or whose descendants do, and are not fixed."""
    base = context.overlay.base_simulation
    if base is None:
        return set()
    old = _list_failed_owners(base.steps, base.end)
    # An object that admission rejects was never served, so its deletion loses nothing.
    deleted = old & context.overlay.deleted
    old.update(ref for ref, review in base.reviews.items() if review.rejections)
    new = _list_failed_owners(steps, result)
    new.update(item.ref for item in context.overlay.inputs if _is_rejected(item.obj, old, context))
    return (old & new) | deleted


def _is_rejected(obj: Raw, candidates: set[Ref], context: CommandContext) -> bool:
    if ref_of(obj) not in candidates:
        return False
    snapshot, settings = context.overlay.snapshot, context.settings
    return bool(admission_review.find_rejections(obj, snapshot=snapshot, settings=settings))


def _list_failed_owners(steps: Iterable[ReconcileResult], snapshot: Snapshot) -> set[Ref]:
    """Return the objects whose reconcile failed, and their owners at every level."""
    failed = (step.ref for step in steps if step.errors)
    return {owner for ref in failed for owner in ownership.iter_owner_chain(ref, snapshot)}


def _iter_shadowed(context: CommandContext) -> Iterator[ObjectChange]:
    """Yield the edits of definitions that a later one of the same object overrides."""
    if context.base_files is None:
        return
    before = group_definitions(context.base_files, context.namespace)
    for ref, (*overridden, used) in group_definitions(context.files, context.namespace).items():
        old = [item.obj for item in before.get(ref, ())]
        kept = [item.obj for item in (*overridden, used)]
        gone = [obj for obj in old if obj not in kept]
        for item in (item for item in overridden if item.obj not in old):
            yield ObjectChange(ref, gone.pop(0) if gone else used.obj, item.obj, item.origin)


def group_definitions(files: LoadedManifests, namespace: str) -> dict[Ref, list[Document]]:
    """Return the definitions of each object. The last one is used."""
    documents = overlay.default_namespaces((*files.shadowed, *files.documents), namespace=namespace)
    return group_by(documents, lambda item: ref_of(item.obj))


def _has_unknown_routes(snapshot: Snapshot, context: CommandContext, service: Raw) -> bool:
    reader = context.read(snapshot)
    outcome = registry.SIMULATED[kind_of(service)](service, reader=reader, now=context.now)
    return any(finding.code == codes.LLM_ROUTES_NOT_PREDICTED for finding in outcome.findings)


def _is_routed(traffic: TrafficReport | None, host: str) -> bool:
    """Return False only if both states are known, and neither has a route for the host."""
    return not traffic or any(
        state.find_virtual_hosts(host) for state in (traffic.before, traffic.after)
    )


def _is_picker_rule(context: CommandContext, rule: Raw, snapshot: Snapshot) -> bool:
    from ingressctl.plan.explain.checks.pools import pool_checks

    return pool_checks.is_picker_rule(rule, context.read(snapshot))


def _is_absent_field(context: CommandContext, obj: Raw, path: str) -> bool:
    """Return whether the stated release rules out an unknown field. A fork's CRD may add one."""
    if not context.settings.has_known_kserve or ref_of(obj).group != inferenceservices.GROUP:
        return False
    return not installed_crds.find_schema(context.read_crd(kind_of(obj)) or {}, obj, path)


def _is_live(context: CommandContext) -> bool:
    """Return whether the baseline is a cluster or a dump of one."""
    documents = context.base_files.documents if context.base_files else ()
    return context.on_cluster or any(uid_of(item.obj) for item in documents)


def _iter_changes(context: CommandContext) -> Iterator[ObjectChange]:
    overlaid = context.overlay
    exported = {uid_of(item.obj) for item in context.files.documents}
    for item in overlaid.inputs:
        if item.ref not in overlaid.unread and item.origin != overlay.SET_FLAG_ORIGIN:
            uid = item.before and uid_of(item.before)
            has_server_fields = bool(uid) and uid not in exported
            yield ObjectChange(item.ref, item.before, item.obj, item.origin, has_server_fields)
    for ref in sorted(overlaid.deleted - overlaid.generated):
        if (obj := overlaid.base.get(ref)) and not controller_of(obj):
            yield ObjectChange(ref, obj, None, context.base_origins.get(ref))


def _iter_uncompared(context: CommandContext, accounting: Accounting) -> Iterator[Gap]:
    """Yield the inputs that would be gaps if they differed from the cluster, which is unknown."""
    for item in (item for item in context.overlay.inputs if item.ref in context.overlay.unread):
        if any(accounting.iter_gaps(ObjectChange(item.ref, None, item.obj, item.origin))):
            yield Gap(item.ref, objects.NOT_COMPARED, (item.origin,), (item.ref.kind,))


def _iter_unpruned(context: CommandContext, accounting: Accounting) -> Iterator[Gap]:
    """Yield the routes and policies that were deleted from a copy of a baseline directory.

    The input may be an excerpt of the directory, so gateways and configuration are not missed.
    """
    if not context.prunes or context.on_commit or _is_live(context):
        return
    shared = _list_shared_files(context)
    present = {item.ref for item in context.overlay.inputs} | context.overlay.deleted
    is_copy = context.files.is_version_of(context.base_files)
    if not (shared or is_copy):
        return
    for ref, origin in context.base_origins.items():
        is_missing = ref not in present and (is_copy or origin.file in shared)
        if is_missing and _is_route_or_policy(ref) and accounting.related.has(ref):
            yield Gap(ref, objects.NOT_PRUNED, (origin,), (str(ref),))


def _list_shared_files(context: CommandContext) -> set[str]:
    names = {os.path.basename(item.origin.file) for item in context.overlay.inputs}
    files = {origin.file for origin in context.base_origins.values()}
    return {name for name in files if os.path.basename(name) in names}


def _is_route_or_policy(ref: Ref) -> bool:
    return bool(ref.group) and not ref.kind.endswith(
        ("Class", "Deployment", "Gateway", "KnativeServing", "Runtime", "StorageContainer")
    )


def _iter_unrendered(context: CommandContext, accounting: Accounting) -> Iterator[Gap]:
    """Yield the gaps of charts, templates and other input whose objects are unknown."""
    after = context.files.unrendered
    if context.base_files is None or _is_live(context):
        for item in after:
            is_template = item.form in ("Chart", "Template")
            if is_template and unrendered.is_related(item, accounting.related):
                origins = tuple(part.origin for part in item.parts.values())
                yield Gap(unrendered.get_ref(item), unrendered.NOT_COMPARED, origins, (item.name,))
        return
    before = context.base_files.unrendered
    is_copy = context.on_commit or context.files.is_version_of(context.base_files)
    prunes, is_changed = context.prunes and is_copy, context.changed_files.has
    if changes := unrendered.find_changes(before, after, prunes=prunes, is_changed=is_changed):
        # An installer that is added where no model runs yet changes no request.
        has_models = accounting.related.has_models
        kept = [item for item in changes if has_models or not _is_new_installer(item, after)]
        yield from unrendered.iter_gaps(kept, accounting.related)


def _is_new_installer(versions: tuple[Unrendered, ...], after: Sequence[Unrendered]) -> bool:
    item = versions[0]
    is_new = len(versions) == 1 and item in after
    return is_new and item.form in ("Release", "Remote") and not unrendered.may_define_model(item)
