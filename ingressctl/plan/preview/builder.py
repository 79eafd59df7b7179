"""Compute the changes that applying manifests would make, grouped by cause.

Each input object gets a section with the objects generated from it. Other owners that read it, as
services read a ConfigMap, are nested in that section. Only the parts that ingressctl manages
(`Settings.write`) are shown, and a change can list the compatibility switches that cause it.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from datetime import datetime
from functools import partial
from typing import Literal

from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, controller_of, controller_ref, kind_of, ref_of, uid_of
from ingressctl.core.compat.differences import Compat
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import DOMAIN_MAPPING, KNATIVE_INGRESS
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding, Origin, ReconcileFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.extensions.serving.resources import DEPLOYMENT, HPA, KSERVICE
from ingressctl.finding_codes import codes
from ingressctl.plan.checks import finding_report, inputs, runner
from ingressctl.plan.describe import tag_routes
from ingressctl.plan.manifests import ownership
from ingressctl.plan.manifests.overlay import InputObject, Overlay
from ingressctl.plan.preview import attribution, descendants, diff, runtime_fields, sample_requests
from ingressctl.plan.preview.attribution import SwitchIds
from ingressctl.plan.preview.diff import Action, Change
from ingressctl.plan.simulate import (
    dry_run,
    engine,
    prediction,
    revision_history,
    workload_completion,
)
from ingressctl.plan.simulate.engine import Simulation
from ingressctl.reconcile import pipeline, registry
from ingressctl.reconcile.admission import admission_review
from ingressctl.reconcile.diff.sync_and_prune import is_routing
from ingressctl.reconcile.resources.kind_names import REFERRING_KINDS
from ingressctl.sources import registry as source_registry

_ADMISSION_ONLY_CODES = (
    codes.CLUSTER_WARNS,
    codes.PERCENT_OVERRIDDEN,
)
"""The warnings of admission that no check repeats."""
MAX_SAMPLE_REQUESTS = 20
"""Sample requests are omitted above this many input objects."""

Switches = Literal["always", "takeover", "never"]
"""When to attribute changes to switches, which costs several simulations for each cause."""


class Section(Record):
    """An object's own change, its generated objects' changes, and the owners it affects."""

    ref: Ref
    origin: Origin | None
    own: Change | None
    generated: tuple[Change, ...] = ()
    affected: tuple[Section, ...] = ()

    def iter_changes(self) -> Iterator[Change]:
        """Yield every change in this section and its nested sections."""
        if self.own:
            yield self.own
        yield from self.generated
        for section in self.affected:
            yield from section.iter_changes()


class Preview(Record):
    """The changes, findings and errors that applying the inputs would produce."""

    sections: tuple[Section, ...]
    rejections: tuple[Finding, ...]
    findings: tuple[Finding, ...]
    errors: tuple[tuple[Ref, ReconcileFailure], ...]
    collect_desired: Callable[[], tuple[Raw, ...]]
    """Computes `desired` lazily, because few output formats need it."""
    simulation: Simulation
    overlay: Overlay
    sample_requests: tuple[str, ...]
    """A working request for each changed input service, as lines of text."""
    tags: tuple[tag_routes.TagRoute, ...] = ()

    @property
    def desired(self) -> tuple[Raw, ...]:
        """The input objects as they would be stored, and their managed generated objects."""
        return self.collect_desired()

    @property
    def changed(self) -> frozenset[Ref]:
        """The objects that users wrote and that change, or whose generated objects do."""
        return frozenset(
            item.ref for section in self.sections for item in (section, *section.affected)
        )

    @property
    def has_changes(self) -> bool:
        """Whether any object is created, changed or removed."""
        return any(True for _ in self.iter_changes())

    @property
    def has_failed(self) -> bool:
        """Whether an object is rejected, or its objects cannot be generated."""
        has_errors = bool(self.errors or self.rejections)
        return has_errors or finding_report.has_provider_failure(self.findings)

    def iter_changes(self) -> Iterator[Change]:
        """Yield every change in order."""
        for section in self.sections:
            yield from section.iter_changes()

    def count(self, action: Action) -> int:
        """Count the objects that are created, changed or removed."""
        return sum(change.action == action for change in self.iter_changes())

    def count_by_switch(self) -> Mapping[str, int]:
        """Count the changes attributed to each compatibility switch."""
        counts = Counter(name for change in self.iter_changes() for name in change.differences)
        return dict(sorted(counts.items()))


def build_preview(
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    everything: bool = False,
    switches: Switches = "always",
    whole: bool = False,
) -> Preview:
    """Build the preview. `everything` includes status, defaults and server metadata.

    `whole` simulates every object of the base too, for a caller that runs the checks itself. The
    preview then has no findings, sample requests or tags.
    """
    run = _PreviewRun(overlaid, settings, now, providers, everything, whole=whole)
    owners = run.list_owners()
    generated = {owner: run.diff_generated(owner) for owner in owners}
    ids = {} if switches == "never" else _attribute_changes(generated, run, switches)
    sections = tuple(_build_sections(owners, generated, ids, run))
    return Preview(
        sections,
        run.rejections,
        () if whole else run.collect_findings(owners),
        run.collect_errors(owners),
        partial(run.collect_desired, owners),
        run.after,
        run.overlay,
        () if whole else run.format_sample_requests(frozenset(section.ref for section in sections)),
        () if whole else run.list_tags(),
    )


class _PreviewRun:
    """One simulation of the input objects, with queries on its result."""

    def __init__(
        self,
        overlaid: Overlay,
        settings: Settings,
        now: datetime,
        providers: Mapping[str, Provider],
        everything: bool,
        *,
        whole: bool,
    ) -> None:
        self.raw = {item.ref: item for item in overlaid.inputs}
        self.as_written = overlaid.snapshot
        predicted = prediction.predict(
            overlaid, settings, now=now, providers=providers, whole=whole
        )
        self.overlay, self.after = predicted.overlay, predicted.simulation
        self.rejections, self.warnings = predicted.rejections, predicted.warnings
        self.settings = settings
        self.now = now
        self.providers = providers
        self.everything = everything
        self.kinds = registry.list_routing_kinds(providers)
        unchanged = dry_run.list_known_reviews(overlaid, settings)
        self.own = {
            item.ref: None if item.ref in unchanged and not everything else self._diff_input(item)
            for item in self.overlay.inputs
        }
        self.pruned = {
            ref: diff.compare(ref, obj, None, everything=everything)
            for ref in sorted(overlaid.deleted, key=_get_sort_key)
            if (obj := overlaid.base.get(ref)) and not controller_of(obj)
        }
        changed = (ref for ref, change in self.own.items() if change)
        self.touched = engine.ChangeSet((*changed, *self.pruned))
        # A generated object without an owner reference, such as a claim, returns if it is needed.
        self.pruned = {
            ref: change
            for ref, change in self.pruned.items()
            if ref not in overlaid.generated
            or self.after.snapshot.get(ref) != overlaid.base.get(ref)
        }
        self._hosts = {ref: self._list_moved_hosts(ref) for ref in self.touched.refs}
        self.touched.hosts = frozenset().union(*self._hosts.values())
        self.steps = {result.ref: result for result in self.after.steps}
        self.steps_by_root = descendants.group_steps(self.after, self.raw, settings)

    def _list_moved_hosts(self, ref: Ref) -> frozenset[str]:
        """Return the hosts on which a changed object or its descendants have other claims."""
        before, after = self.overlay.base, self.after.snapshot
        related = {
            ref,
            *ownership.iter_descendants([ref], before),
            *ownership.iter_descendants([ref], after),
        }
        return engine.list_moved_hosts(frozenset(related), before, after, self.settings)

    def _has_read(self, result: pipeline.ReconcileResult, ref: Ref) -> bool:
        changes = engine.ChangeSet((ref,))
        changes.hosts = self._hosts[ref]
        return result.has_read_any(changes)

    def _diff_input(self, item: InputObject) -> Change | None:
        """Diff an input object, first defaulting a base object that came from a file."""
        if item.ref in self.overlay.unread:
            return None
        before = item.before
        if before is not None and not uid_of(before):
            before = (
                self.overlay.get_deployed(before)
                or admission_review.review(
                    before, old=None, snapshot=self.overlay.base, settings=self.settings
                ).stored
            )
        return diff.compare(item.ref, before, item.obj, everything=self.everything)

    def simulate_with(self, compat: Compat, only: frozenset[Ref]) -> Snapshot:
        """Admit and reconcile some objects under different compatibility switches."""
        settings = replace(self.settings, compat=compat)
        # A standalone Route labels the revisions of Configurations that do not read it.
        only = self._with_causes(
            only.union(ref for ref in self.steps_by_root if ref.group_kind in REFERRING_KINDS)
        )
        items = [self.raw[ref] for ref in only if ref in self.raw]
        snapshot = dry_run.readmit(
            items, revision_history.add_to_other_services(self.overlay), settings
        )
        return workload_completion.run(
            self.overlay,
            settings,
            now=self.now,
            providers=self.providers,
            only=only,
            snapshot=snapshot,
        ).snapshot

    def _with_causes(self, owners: frozenset[Ref]) -> frozenset[Ref]:
        """Add the changed source objects that these owners read, transitively."""
        found = set(owners)
        pending = [owner for owner in owners if owner in self.steps]
        while pending:
            read = [
                ref
                for ref in self.list_causes(pending.pop())
                if ref in self.steps and ref not in found
            ]
            found.update(read)
            pending += read
        return frozenset(found)

    def list_owners(self) -> tuple[Ref, ...]:
        """Return the reconciled objects that are inputs or that read a changed input."""
        if self.overlay.base_platform:  # other controllers take over every object
            return tuple(self.steps_by_root)
        input_refs = {item.ref for item in self.overlay.inputs}
        return tuple(
            owner
            for owner, steps in self.steps_by_root.items()
            if owner in input_refs or any(step.has_read_any(self.touched) for step in steps)
        )

    def list_causes(self, owner: Ref) -> tuple[Ref, ...]:
        """Return the changed input objects that an owner read."""
        steps = self.steps_by_root.get(owner) or (self.steps[owner],)
        return tuple(
            ref
            for ref in sorted(self.touched.refs)
            if any(self._has_read(step, ref) for step in steps)
        )

    def _list_steps(self, owners: Iterable[Ref]) -> list[pipeline.ReconcileResult]:
        return [step for owner in owners for step in self.steps_by_root.get(owner, ())]

    def diff_generated(self, owner: Ref) -> tuple[Change, ...]:
        """Return the changes to the owner's managed objects."""
        obj = self.after.snapshot.get(owner) or self.overlay.base.get(owner)
        if obj is None:
            return ()
        stored, desired = (
            self._list_managed(obj, snapshot)
            for snapshot in (self.overlay.base, self.after.snapshot)
        )
        versions = {ref: (stored.get(ref), desired.get(ref)) for ref in stored | desired}
        for step in self._list_steps((owner,)):
            for ref in step.written_shared:
                versions[ref] = (self.overlay.base.get(ref), self.after.snapshot.get(ref))
        versions = {ref: pair for ref, pair in versions.items() if not self._is_unexported(pair[1])}
        found = (
            diff.compare(ref, *versions[ref], everything=self.everything)
            for ref in sorted(versions, key=_get_sort_key)
        )
        return tuple(change for change in found if change)

    def _is_unexported(self, obj: Raw | None) -> bool:
        """Return whether a dump lacks the whole kind of an object that its owner must have."""
        base, owner = self.overlay.base, controller_ref(obj or {})
        if not (obj and owner and uid_of(base.get(owner) or {})):
            return False
        kind = kind_of(obj)
        if base.has_any(kind) or kind in self.settings.listed or is_routing(obj, self.kinds):
            return False
        if source_registry.is_serving(owner.group_kind, self.settings):
            return True
        # The autoscaler of a running Deployment has its name.
        deployment = Ref(*DEPLOYMENT.identity, owner.namespace, ref_of(obj).name)
        return kind == HPA.identity and base.get(deployment) is not None

    def collect_desired(self, owners: Iterable[Ref]) -> tuple[Raw, ...]:
        """Return the inputs and the owners' managed objects, sorted by kind and name."""
        found = {item.ref: item.obj for item in self.overlay.inputs}
        for obj in filter(None, map(self.after.snapshot.get, owners)):
            found.update(self._list_managed(obj, self.after.snapshot))
        return tuple(found[ref] for ref in sorted(found, key=_get_sort_key))

    def _list_managed(self, owner: Raw, snapshot: Snapshot) -> dict[Ref, Raw]:
        """Return the owner's managed children, and with Serving all its managed descendants."""
        generated = descendants.iter_generated(owner, snapshot, self.raw, self.settings)
        return {
            ref_of(obj): runtime_fields.keep_stored(obj, self.overlay.base.get(ref_of(obj)))
            for parent, obj in generated
            if self._is_managed(obj, parent)
        }

    def _is_managed(self, obj: Raw, owner: Ref) -> bool:
        if source_registry.is_serving(owner.group_kind, self.settings):
            return True
        own_kinds = self.steps[owner].outcome.route_kinds if owner in self.steps else ()
        part = "routes" if is_routing(obj, (*self.kinds, *own_kinds)) else "workloads"
        return part in self.settings.write

    def collect_findings(self, owners: Iterable[Ref]) -> tuple[Finding, ...]:
        """Return the owners' reconcile and check findings, without duplicates."""
        steps = self._list_steps(owners)
        reported = (item for step in steps for item in step.findings)
        concerned = {step.ref for step in steps} | {item.ref for item in self.overlay.inputs}
        checked = runner.check_objects(
            concerned, self.after, base=self.as_written, settings=self.settings
        )
        orphaned = runner.check_deletions(self.overlay.deleted, self.after, self.settings)
        mistakes = (
            item
            for item in self.warnings
            if item.refs[0].group == KSERVICE.group or item.code in _ADMISSION_ONLY_CODES
        )
        rejected = (item.obj for ref, item in self.raw.items() if ref not in self.own)
        causes = inputs.check_objects(rejected)
        return tuple(dict.fromkeys((*causes, *reported, *checked, *orphaned, *mistakes)))

    def format_sample_requests(self, changed: frozenset[Ref]) -> tuple[str, ...]:
        """Return a working request for each changed service, unless there are too many inputs."""
        if len(self.overlay.inputs) > MAX_SAMPLE_REQUESTS:
            return ()
        return sample_requests.format_requests(
            self.after, settings=self.settings, providers=self.providers, only=changed
        )

    def list_tags(self) -> tuple[tag_routes.TagRoute, ...]:
        """Return the tags of the input services."""
        reader = Reader(self.after.snapshot, self.settings, providers=self.providers)
        return tag_routes.find(self.after, reader, now=self.now, only=self.own)

    def collect_errors(self, owners: Iterable[Ref]) -> tuple[tuple[Ref, ReconcileFailure], ...]:
        """Return the owners' reconcile errors."""
        return tuple(
            (step.ref, error)
            for step in self._list_steps(owners)
            for error in step.errors
            if not self._is_lost_target(step.ref, error)
        )

    def _is_lost_target(self, ref: Ref, error: ReconcileFailure) -> bool:
        """Return whether a DomainMapping fails only because its target is stopped or deleted.

        That is no mistake in the input. The traffic report shows that the host stops answering.
        """
        if ref.group_kind != DOMAIN_MAPPING or error.path != "spec.ref":
            return False
        if ref not in self.own:
            return True
        # A mapping gets its KIngress once its target is found, so one without it may have a typo.
        base = self.overlay.base
        if base.get(Ref(*KNATIVE_INGRESS, ref.namespace, ref.name)) is None:
            return False
        old, new = base.get(ref), self.after.snapshot.get(ref)
        return get_mapping(old, "spec", "ref") == get_mapping(new, "spec", "ref")


def _attribute_changes(
    generated: Mapping[Ref, tuple[Change, ...]], run: _PreviewRun, switches: Switches
) -> Mapping[Ref, SwitchIds]:
    """Attribute changes to switches, skipping new owners, which KServe never handled.

    Status and server metadata are not attributed.
    """
    changes = [
        *((ref, change) for ref, change in run.own.items() if change),
        *((owner, change) for owner, changes in generated.items() for change in changes),
    ]
    owners = {
        owner
        for owner in dict(changes)
        if run.overlay.base.get(owner)
        if switches == "always" or _is_taken_over(owner, generated.get(owner, ()), run)
    }
    candidates = tuple(
        attribution.OwnedChange(replace(change, everything=False), owner)
        for owner, change in changes
        if owner in owners
    )
    return attribution.attribute(candidates, run.settings.compat, run.simulate_with)


def _is_taken_over(owner: Ref, changes: tuple[Change, ...], run: _PreviewRun) -> bool:
    """Return whether the changes may come from ingressctl replacing another controller.

    Either that controller wrote a changed object, or no edit explains why the objects change.
    """
    if any(managed_fields.is_written_by_others(change.old or {}) for change in changes):
        return True
    return bool(changes) and not (run.own.get(owner) or run.list_causes(owner))


def _build_sections(
    owners: tuple[Ref, ...],
    generated: Mapping[Ref, tuple[Change, ...]],
    ids: Mapping[Ref, SwitchIds],
    run: _PreviewRun,
) -> Iterator[Section]:
    """Yield a section for each input object that causes a change."""
    affected: dict[Ref, list[Section]] = {}
    for owner in sorted(owners, key=_get_sort_key):
        if owner not in run.raw and generated[owner]:
            section = Section(owner, None, None, _with_switches(generated[owner], ids))
            if causes := run.list_causes(owner):
                affected.setdefault(causes[0], []).append(section)
            else:  # the change replaces its controller
                yield section
    for item in sorted(run.overlay.inputs, key=lambda item: _get_sort_key(item.ref)):
        own = run.own[item.ref]
        section = Section(
            item.ref,
            item.origin,
            own and own.with_switches(ids.get(own.ref, ())),
            _with_switches(generated.get(item.ref, ()), ids),
            tuple(affected.get(item.ref, ())),
        )
        if any(True for _ in section.iter_changes()):
            yield section
    for ref, change in run.pruned.items():
        yield Section(ref, None, change, run.diff_generated(ref), tuple(affected.get(ref, ())))


def _with_switches(changes: tuple[Change, ...], ids: Mapping[Ref, SwitchIds]) -> tuple[Change, ...]:
    return tuple(change.with_switches(ids.get(change.ref, ())) for change in changes)


def _get_sort_key(ref: Ref) -> tuple[str, str, str, str]:
    return (ref.kind, ref.namespace, ref.name, ref.group)
