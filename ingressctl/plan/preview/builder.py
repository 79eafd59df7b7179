"""Compute the changes that applying manifests would make, grouped by cause.

Each input object gets a section with the objects generated from it. Other owners that read it, as
services read a ConfigMap, are nested in that section. Only the parts that ingressctl manages
(`Settings.write`) are shown, and a change can list the compatibility switches that cause it.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from datetime import datetime
from functools import partial

from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref
from ingressctl.core.provider import Provider
from ingressctl.core.results.outcome import Finding, Origin, ReconcileFailure
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader
from ingressctl.plan.checks import finding_report
from ingressctl.plan.describe import tag_routes
from ingressctl.plan.manifests.overlay import Overlay
from ingressctl.plan.preview import (
    generated_objects,
    predicted_change,
    problems,
    sample_requests,
    switch_trials,
)
from ingressctl.plan.preview.attribution import SwitchIds
from ingressctl.plan.preview.diff import Action, Change
from ingressctl.plan.preview.predicted_change import PredictedChange, get_sort_key
from ingressctl.plan.preview.switch_trials import Switches
from ingressctl.plan.simulate import prediction
from ingressctl.plan.simulate.engine import Simulation

MAX_SAMPLE_REQUESTS = 20
"""Sample requests are omitted above this many input objects."""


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


class ObjectChanges(Record):
    """The changes to objects that applying the inputs would make, and what it would reject."""

    sections: tuple[Section, ...]
    rejections: tuple[Finding, ...]
    errors: tuple[tuple[Ref, ReconcileFailure], ...]
    simulation: Simulation
    overlay: Overlay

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


class Preview(ObjectChanges):
    """The changes, with the findings and the sample requests that their author reads."""

    findings: tuple[Finding, ...]
    collect_desired: Callable[[], tuple[Raw, ...]]
    """Computes `desired` lazily, because few output formats need it."""
    sample_requests: tuple[str, ...]
    """A working request for each changed input service, as lines of text."""
    tags: tuple[tag_routes.TagRoute, ...]

    @property
    def desired(self) -> tuple[Raw, ...]:
        """The input objects as they would be stored, and their managed generated objects."""
        return self.collect_desired()

    @property
    def has_failed(self) -> bool:
        """Whether an object is rejected, or its objects cannot be generated."""
        has_errors = bool(self.errors or self.rejections)
        return has_errors or finding_report.has_provider_failure(self.findings)


def build_preview(
    overlaid: Overlay,
    settings: Settings,
    *,
    now: datetime,
    providers: Mapping[str, Provider],
    everything: bool = False,
    switches: Switches = "always",
) -> Preview:
    """Build the preview. `everything` includes status, defaults and server metadata."""
    predicted = prediction.predict(overlaid, settings, now=now, providers=providers)
    change = predicted_change.build(
        overlaid, predicted, settings, now=now, providers=providers, everything=everything
    )
    owners = predicted_change.list_owners(change)
    sections = tuple(_build_sections(owners, change, switches))
    reader = Reader(change.after.snapshot, settings, providers=providers)
    return Preview(
        sections=sections,
        rejections=change.rejections,
        errors=problems.list_errors(owners, change),
        simulation=change.after,
        overlay=change.overlay,
        findings=problems.list_findings(owners, change, overlaid.snapshot),
        collect_desired=partial(generated_objects.list_desired, owners, change),
        sample_requests=_format_sample_requests(sections, change),
        tags=tag_routes.find(change.after, reader, now=now, only=change.edits),
    )


def compare_all_objects(
    overlaid: Overlay, settings: Settings, *, now: datetime, providers: Mapping[str, Provider]
) -> ObjectChanges:
    """Simulate every object, also of the base, for a caller that runs the checks itself."""
    predicted = prediction.predict(overlaid, settings, now=now, providers=providers, whole=True)
    change = predicted_change.build(
        overlaid, predicted, settings, now=now, providers=providers, everything=False
    )
    owners = predicted_change.list_owners(change)
    return ObjectChanges(
        sections=tuple(_build_sections(owners, change, "never")),
        rejections=change.rejections,
        errors=problems.list_errors(owners, change),
        simulation=change.after,
        overlay=change.overlay,
    )


def _format_sample_requests(
    sections: tuple[Section, ...], change: PredictedChange
) -> tuple[str, ...]:
    """Return a working request for each changed service, unless there are too many inputs."""
    if len(change.overlay.inputs) > MAX_SAMPLE_REQUESTS:
        return ()
    changed = frozenset(section.ref for section in sections)
    return sample_requests.format_requests(
        change.after, settings=change.settings, providers=change.providers, only=changed
    )


def _build_sections(
    owners: tuple[Ref, ...], change: PredictedChange, switches: Switches
) -> Iterator[Section]:
    """Yield a section for each input object that causes a change."""
    generated = {owner: generated_objects.list_changes(owner, change) for owner in owners}
    ids = switch_trials.attribute(generated, change, switches)
    affected: dict[Ref, list[Section]] = {}
    for owner in sorted(owners, key=get_sort_key):
        if owner not in change.written and generated[owner]:
            section = Section(owner, None, None, _with_switches(generated[owner], ids))
            if causes := predicted_change.list_causes(owner, change):
                affected.setdefault(causes[0], []).append(section)
            else:  # the change replaces its controller
                yield section
    for item in sorted(change.overlay.inputs, key=lambda item: get_sort_key(item.ref)):
        own = change.edits[item.ref]
        section = Section(
            item.ref,
            item.origin,
            own and own.with_switches(ids.get(own.ref, ())),
            _with_switches(generated.get(item.ref, ()), ids),
            tuple(affected.get(item.ref, ())),
        )
        if any(True for _ in section.iter_changes()):
            yield section
    for ref, removal in change.removals.items():
        removed = generated_objects.list_changes(ref, change)
        yield Section(ref, None, removal, removed, tuple(affected.get(ref, ())))


def _with_switches(changes: tuple[Change, ...], ids: Mapping[Ref, SwitchIds]) -> tuple[Change, ...]:
    return tuple(change.with_switches(ids.get(change.ref, ())) for change in changes)
