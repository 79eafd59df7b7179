"""Format a preview for people: what happens to each service's requests, then to its objects."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ingressctl.api.records import Record
from ingressctl.api.refs import Ref, display_kind
from ingressctl.cli.output import layout, traffic_format
from ingressctl.cli.output.console import Colorizer
from ingressctl.core.compat import differences
from ingressctl.core.results.outcome import Origin
from ingressctl.plan import route_diff
from ingressctl.plan.preview import diff, field_summary
from ingressctl.plan.preview.builder import Preview, Section
from ingressctl.plan.preview.diff import Change
from ingressctl.plan.preview.field_summary import FieldSummary
from ingressctl.plan.route_diff import Harm, HostGroup, RouteDiff, RuleChange
from ingressctl.plan.traffic.model import ChangeKind, TrafficChange, format_shares
from ingressctl.plan.traffic.report import TrafficReport
from ingressctl.plan.traffic.rule_names import ANY_REQUEST

COLORS: Mapping[str, str] = {"+": "green", "-": "red", "!": "red", "~": "yellow", "@": "cyan"}
MAX_OWNERS = 20
MAX_URLS = 6
"""The number of URLs that are listed for each kind of harm to an owner."""
MAX_OBJECT_LINES = 5
"""Above this many objects, an owner's objects share one line for each action."""
MAX_FIELDS = 6
"""The number of changed fields that are shown with their values, beside models and shares."""
MAX_KEY_FIELDS = 20
MAX_COLUMN = 44

_GAP = 3
"""The spaces between a label and its cells."""
_NOTES: Mapping[ChangeKind, str] = {"rewrite": "forwarded path", "mirror": "mirrored to"}
_KNATIVE_INTERNALS = frozenset(
    ("Endpoints", "EndpointSlice", "Image", "Metric", "PodAutoscaler", "ServerlessService")
)


@dataclass(slots=True)
class _Owner:
    """An object that a user wrote, with everything that the change does to it."""

    ref: Ref
    origin: Origin | None = None
    own: Change | None = None
    generated: tuple[Change, ...] = ()
    traffic: list[TrafficChange] = field(default_factory=list)

    @property
    def is_harmed(self) -> bool:
        return any(change.kind in route_diff.HARMFUL_KINDS for change in self.traffic)


class RouteDiffFormatter(Record):
    """Formats lines of up to `width` columns. With `everything`, no list is cut short."""

    paint: Colorizer
    width: int = layout.DEFAULT_WIDTH
    everything: bool = False

    def format(self, preview: Preview, traffic: TrafficReport | None) -> Iterator[str]:
        """Format each owner: the harmed ones first, then those whose traffic changes."""
        owners = _collect_owners(preview, traffic)
        shown = owners if self.everything else owners[:MAX_OWNERS]
        for owner in shown:
            routes = None
            if traffic:
                routes = route_diff.build(
                    owner.ref, owner.traffic, traffic, every_rule=self.everything
                )
            yield from self._format_owner(owner, routes)
        if rest := owners[len(shown) :]:
            counts = _count_owners_by_title(rest)
            effects = (f"; {title.lower()}: {count}" for title, count in counts.items())
            text = f"and {len(rest)} more (--show-all lists them){''.join(effects)}"
            yield from layout.wrap(text, self.width)

    def _format_owner(self, owner: _Owner, routes: RouteDiff | None) -> Iterator[str]:
        title = f"{owner.ref} ({owner.origin})" if owner.origin else str(owner.ref)
        own = owner.own
        if own and not (owner.traffic or owner.generated):
            yield from self._format_edit(own, title, "")
            return
        action = f": {own.action}" if own and own.action != "changed" else ""
        yield self.paint("bold", title + action)
        if routes:
            yield from self._format_routes(routes, owner.ref)
        if own and not action:
            yield from self._format_edit(own, _name(own.ref, owner.ref), "  ")
        yield from self._format_generated(owner)

    def _format_routes(self, routes: RouteDiff, owner: Ref) -> Iterator[str]:
        yield from self._format_harms(routes.harms)
        matches = (rule.match for group in routes.groups for rule in group.rules)
        column = _choose_column(matches)
        models = dict(routes.models)
        for group in routes.groups:
            yield from self._format_group(group, column, models)
        if routes.served_meanwhile_by:
            names = " and ".join(_name(ref, owner) for ref in routes.served_meanwhile_by)
            text = f"new URLs of {names} open at once, and the current pods answer first"
            yield from self._format_line("  ", text)
        if routes.waits_for:
            subject = "the rest changes " if routes.served_meanwhile_by else ""
            names = " and ".join(_name(ref, owner) for ref in routes.waits_for)
            yield from self._format_line("  ", f"{subject}once the new pods of {names} are ready")
        for detail in dict.fromkeys(change.detail for change in routes.restarts):
            changes = [change for change in routes.restarts if change.detail == detail]
            subjects = (change.subject for change in changes)
            names = ", ".join(text.replace(f" {owner.namespace}/", " ") for text in subjects)
            title = traffic_format.get_title(changes[0]).lower()
            yield from self._format_line("  ~ ", f"{title}: {names} ({detail})")

    def _format_harms(self, harms: Sequence[Harm]) -> Iterator[str]:
        column = _choose_column(harm.url for harm in harms)
        for kind in dict.fromkeys(harm.kind for harm in harms):
            found = [harm for harm in harms if harm.kind == kind]
            shown = found if self.everything else found[:MAX_URLS]
            mark = "-" if kind == "lost" else "!"
            for harm in shown:
                text = f"{traffic_format.TITLES[kind].lower()} {_format_harm_detail(harm)}"
                yield from self._format_row(f"  {mark} ", harm.url, column, [text.rstrip()])
            if rest := len(found) - len(shown):
                yield f"    and {rest} more (--show-all lists them)"

    def _format_group(self, group: HostGroup, column: int, models: dict[str, str]) -> Iterator[str]:
        """Format the rules of some hosts. A model is taken out of `models` once it is shown."""
        first, *others = group.rules
        has_model = any(name in models for name, _ in first.after)
        effects = {rule: _format_effect(rule, models) for rule in group.rules}
        # A single effect on every request shares the line of its hosts. A model needs more room.
        cells = effects[first]
        if not (others or cells[1:] or has_model) and first.match == ANY_REQUEST:
            room = self.width - len(cells[0]) - len("  ~ ") - _GAP
            hosts = self._format_hosts(group, room)
            if len(hosts) <= room:
                yield from self._format_row(f"  {first.mark} ", hosts, len(hosts), cells)
                return
        margin = "  + " if group.is_new else "  "
        yield from self._format_line(margin, self._format_hosts(group, self.width - len(margin)))
        for rule, count in group.rules.items():
            cells = effects[rule]
            if count < len(group.hosts):
                cells[0] += f"  ({count} of {len(group.hosts)} hosts)"
            yield from self._format_row(f"    {rule.mark} ", rule.match, column, cells)

    def _format_hosts(self, group: HostGroup, width: int) -> str:
        """Format the first host, or as many as fit if the hosts are new."""
        if self.everything:
            return ", ".join(group.hosts)
        return layout.abbreviate(group.hosts, width if group.is_new else 0, "host")

    def _format_generated(self, owner: _Owner) -> Iterator[str]:
        changes = [
            change for change in owner.generated if self.everything or not _is_internal(change.ref)
        ]
        if self.everything or len(changes) <= MAX_OBJECT_LINES:
            for change in changes or owner.generated[:MAX_OBJECT_LINES]:
                name = _name(change.ref, owner.ref)
                yield from self._format_object(change, name, "  ", with_fields=not owner.traffic)
            return
        for action, mark in diff.MARKS.items():
            refs = [change.ref for change in changes if change.action == action]
            kinds = Counter(map(_name_kind, refs))
            names = dict.fromkeys(
                f"{kinds[kind]} {_pluralize_kind(kind)}"
                if kinds[kind := _name_kind(ref)] > 1
                else _name(ref, owner.ref)
                for ref in refs
            )
            if names:
                yield from self._format_line(f"  {mark} ", ", ".join(names))

    def _format_edit(self, change: Change, name: str, indent: str) -> Iterator[str]:
        """Format an object that a user wrote, with the old and new values of its fields."""
        fields = field_summary.summarize(change) if change.action == "changed" else []
        # A single value shares the line of its object if it fits.
        if len(fields) == 1 and fields[0].mark == "~":
            line = f"{name}: {_format_field(fields[0])}"
            if len(indent) + 2 + len(line) <= self.width:
                name, fields = line, []
        yield from self._format_object(change, name, indent, with_fields=False)
        shown = fields if self.everything else _select_fields(fields)
        for item in shown:
            yield from self._format_values(item, f"{indent}    {item.mark} ")
        if rest := len(fields) - len(shown):
            yield f"{indent}      and {rest} more (--show-all lists them)"

    def _format_values(self, item: FieldSummary, margin: str) -> Iterator[str]:
        """Format a field on one line, or else with each value on a line of its own."""
        lines = [margin + _format_field(item)]
        if len(lines[0]) > self.width and item.values:
            below = " " * (len(margin) + 2)
            first, *second = item.values
            lines = [margin + item.path, f"{below}   {first}"]
            lines += (f"{below}-> {value}" for value in second)
        return self._colorize(margin, lines)

    def _format_object(
        self, change: Change, name: str, indent: str, *, with_fields: bool
    ) -> Iterator[str]:
        margin = f"{indent}{diff.MARKS[change.action]} "
        if with_fields and change.action == "changed":
            name += f": {_format_fields(change, self.width - len(margin + name) - 2)}"
        if change.differences:
            name += f" [{', '.join(map(differences.get_name, change.differences))}]"
        return self._format_line(margin, name)

    def _format_row(
        self, margin: str, label: str, column: int, cells: Sequence[str]
    ) -> Iterator[str]:
        """Format a label, and the cells below each other in a column to its right."""
        start = len(margin) + max(column, len(label)) + _GAP
        if start + max(map(len, cells)) <= self.width:
            lines = [f"{margin}{label}".ljust(start) + cells[0]]
            lines += (" " * start + cell for cell in cells[1:])
        else:
            below = " " * (len(margin) + 4)
            lines = layout.wrap(margin + label, self.width, below)
            lines += (
                line
                for cell in cells
                for line in layout.wrap(below + cell, self.width, below + "  ")
            )
        return self._colorize(margin, lines)

    def _format_line(self, margin: str, text: str) -> Iterator[str]:
        lines = layout.wrap(margin + text, self.width, " " * (len(margin) + 2))
        return self._colorize(margin, lines)

    def _colorize(self, margin: str, lines: Iterable[str]) -> Iterator[str]:
        color = COLORS.get(margin.strip())
        return (self.paint(color, line) if color else line for line in lines)


def _collect_owners(preview: Preview, traffic: TrafficReport | None) -> list[_Owner]:
    origins = preview.overlay.origins
    owners = {
        section.ref: _Owner(section.ref, section.origin, section.own, section.generated)
        for section in _iter_sections(preview.sections)
    }
    for ref, changes in (route_diff.group_by_owner(traffic) if traffic else {}).items():
        owners.setdefault(ref, _Owner(ref, origins.get(ref))).traffic = changes
    return sorted(owners.values(), key=lambda owner: (not owner.is_harmed, not owner.traffic))


def _count_owners_by_title(owners: Iterable[_Owner]) -> dict[str, int]:
    """Count the owners that have a change with each title, with the most serious title first."""
    counts: Counter[str] = Counter()
    for owner in owners:
        counts.update({traffic_format.get_title(change) for change in owner.traffic})
    return {title: counts[title] for title in traffic_format.ORDERED_TITLES if counts[title]}


def _iter_sections(sections: Iterable[Section]) -> Iterator[Section]:
    for section in sections:
        yield section
        yield from _iter_sections(section.affected)


def _choose_column(labels: Iterable[str]) -> int:
    return max((len(label) for label in labels if len(label) <= MAX_COLUMN), default=0)


def _name(ref: Ref, owner: Ref) -> str:
    return f"{_name_kind(ref)} {ref.name}" if ref.namespace == owner.namespace else str(ref)


def _name_kind(ref: Ref) -> str:
    return display_kind(ref.group, ref.kind)


def _pluralize_kind(kind: str) -> str:
    return f"{kind}es" if kind.endswith("s") else re.sub("(?<![aeiou])y$", "ie", kind) + "s"


def _is_internal(ref: Ref) -> bool:
    """Return whether an object is part of Knative's autoscaling, which users never address."""
    return ref.kind in _KNATIVE_INTERNALS or (
        ref.kind == "Service" and ref.name.endswith("-private")
    )


def _format_harm_detail(harm: Harm) -> str:
    return f"({harm.detail})" if harm.kind == "lost" and harm.detail else harm.detail


def _format_effect(rule: RuleChange, models: dict[str, str]) -> list[str]:
    """Return a line for each backend of a split, or else one line."""
    if rule.detail:
        prefix = "" if rule.kind in ("backend", "step") else f"{_NOTES.get(rule.kind, rule.kind)} "
        return [prefix + rule.detail]
    if rule.mark == "-":
        return [f"now goes to {format_shares(rule.after)}"]
    old, new = dict(rule.before), dict(rule.after)
    # A backend's model is shown only the first time, so the lines of the tags stay short.
    shown = {name: models.pop(name) for name in old | new if name in models}
    lead = ["starts answering"] if rule.is_summary and rule.kind == "new" else []
    if not old and len(new) == 1:
        return ["  ".join((*(lead or new), *shown.values()))]
    if len(old) == len(new) == 1 and not shown:
        return [" -> ".join((*old, *new))]
    return [*lead, *_format_split(old, new, shown)]


def _format_split(
    old: Mapping[str, float], new: Mapping[str, float], models: Mapping[str, str]
) -> Iterator[str]:
    """Yield a row for each backend, as in ``iris-predictor  100% -> 90%  gs://models/iris/1``."""
    names = sorted({*old, *new}, key=lambda name: (-old.get(name, 0), -new.get(name, 0), name))
    sides = (old, new) if old else (new,)
    columns = [_align([f"{side.get(name, 0):g}%" for name in names]) for side in sides]
    width = max(map(len, names))
    for name, *shares in zip(names, *columns, strict=True):
        yield f"{name:<{width}}  {' -> '.join(shares)}  {models.get(name, '')}".rstrip()


def _align(cells: list[str]) -> list[str]:
    width = max(map(len, cells))
    return [cell.rjust(width) for cell in cells]


def _select_fields(fields: list[FieldSummary]) -> list[FieldSummary]:
    """Keep the fields that name a model or a share, and the first of the others."""
    key_fields = [item for item in fields if item.is_key_field][:MAX_KEY_FIELDS]
    others = [item for item in fields if not item.is_key_field][:MAX_FIELDS]
    kept = {*key_fields, *others}
    return [item for item in fields if item in kept]


def _format_field(item: FieldSummary) -> str:
    return f"{item.path} {' -> '.join(item.values)}".rstrip()


def _format_fields(change: Change, width: int) -> str:
    """Format the only changed field with its values if they fit, or else the fields' paths."""
    fields = field_summary.list_replaced(change)
    if len(fields) == 1 and len(text := _format_field(fields[0])) <= width:
        return text
    return layout.abbreviate(list(dict.fromkeys(item.path for item in fields)), width, "field")
