"""Diff one object, as a unified diff or field by field.

List items are matched by identity (rules by match, backends by name, conditions by type), so
inserting a rule shows as a single change.
"""

import json
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Literal

from ingressctl.api.formats.mappings import parse_json
from ingressctl.api.formats.messages import masking
from ingressctl.api.formats.messages.line_diff import LineMatcher
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, controller_ref, kind_of, uid_of
from ingressctl.core.drift import server_defaults
from ingressctl.plan.manifests import yaml_writer
from ingressctl.plan.preview import redaction

Opcode = tuple[str, int, int, int, int]
Action = Literal["created", "changed", "removed"]
MARKS: Mapping[Action, str] = {"created": "+", "changed": "~", "removed": "-"}


class Change(Record):
    """An object before and after. `differences` lists the switches that cause the change."""

    action: Action
    ref: Ref
    old: Raw | None
    new: Raw | None
    everything: bool = False
    differences: tuple[str, ...] = ()

    @property
    def before(self) -> Mapping[str, Any] | None:
        """The old object, prepared for display. The version that it was read in is no change."""
        old = self.old
        if old and self.new and "apiVersion" in self.new:
            old = {**old, "apiVersion": self.new["apiVersion"]}
            old = old if self.everything else _omit_defaults(old, self.new)
        return self._prepare(old, self.new, "before")

    @property
    def after(self) -> Mapping[str, Any] | None:
        """The new object, prepared for display."""
        return self._prepare(self.new, self.old, "after")

    def _prepare(self, obj: Raw | None, other: Raw | None, side: str) -> Mapping[str, Any] | None:
        if obj is None:
            return None
        return redaction.redact(obj, everything=self.everything, other=other, side=side)

    def with_switches(self, differences: tuple[str, ...]) -> Change:
        """Return a copy attributed to the given compatibility switches."""
        return replace(self, differences=differences) if differences else self


def _omit_defaults(old: Raw, new: Raw) -> Raw:
    """Hide the defaults of a workload or Service, which the API server would add again."""
    defaults = server_defaults.get_defaults(old) if controller_ref(old) else None
    if uid_of(old) and not controller_ref(old):
        defaults = server_defaults.OF_BUILT_IN_KINDS.get(kind_of(old))
    if defaults is None or "spec" not in old:
        return old
    spec = server_defaults.omit_defaults("spec", old["spec"], new.get("spec"), defaults)
    return {**old, "spec": spec}


def compare(
    ref: Ref, before: Raw | None, after: Raw | None, *, everything: bool = False
) -> Change | None:
    """Return the change to an object, or None if no displayed field differs."""
    if before is after:
        return None
    action: Action = "created" if before is None else "removed" if after is None else "changed"
    found = Change(action, ref, before, after, everything)
    if action == "changed" and found.before == found.after:
        return None
    return found


def format_unified(item: Change, *, margin: str = "", context: int = 3) -> list[str]:
    """Return a unified diff without credentials. Its hunk headers name the first changed field."""
    before, after = masking.mask_pair(item.before, item.after)
    if item.action != "changed":
        mark, value = MARKS[item.action], after or before
        return yaml_writer.dump_lines(value, ordered=True, margin=f"{margin}{mark}")
    hunks = _format_hunks(_to_lines(before), _to_lines(after), context)
    return [f"{margin}{text}" for text in hunks]


def format_texts(old: Sequence[str], new: Sequence[str], *, context: int) -> Iterator[str]:
    """Yield the hunks of a unified diff of plain lines."""
    left, right = ([yaml_writer.Line(text, "") for text in lines] for lines in (old, new))
    return _format_hunks(left, right, context)


def _format_hunks(
    old: Sequence[yaml_writer.Line], new: Sequence[yaml_writer.Line], context: int
) -> Iterator[str]:
    matcher = LineMatcher([line.text for line in old], [line.text for line in new])
    for group in matcher.get_grouped_opcodes(context):
        yield _format_hunk_header(group, old, new)
        yield from _format_hunk(group, old, new)


def _format_hunk(
    group: Sequence[Opcode], old: Sequence[yaml_writer.Line], new: Sequence[yaml_writer.Line]
) -> Iterator[str]:
    for tag, i1, i2, j1, j2 in group:
        if tag == "equal":
            yield from (f" {line.text}" for line in old[i1:i2])
        else:
            yield from (f"-{line.text}" for line in old[i1:i2])
            yield from (f"+{line.text}" for line in new[j1:j2])


def _to_lines(value: Mapping[str, Any] | None) -> list[yaml_writer.Line]:
    return [] if value is None else yaml_writer.dump_with_paths(value, ordered=True)


def _format_hunk_header(
    group: Sequence[Opcode], old: Sequence[yaml_writer.Line], new: Sequence[yaml_writer.Line]
) -> str:
    first, last = group[0], group[-1]
    _, i1, i2, j1, _ = next(code for code in group if code[0] != "equal")
    line = old[i1] if i2 > i1 else new[j1]
    ranges = f"-{_format_range(first[1], last[2])} +{_format_range(first[3], last[4])}"
    return f"@@ {ranges} @@ {line.path}".rstrip()


def _format_range(start: int, end: int) -> str:
    length = end - start
    begin = start + 1 if length else start
    return f"{begin}" if length == 1 else f"{begin},{length}"


class FieldChange(Record):
    """A field's path and its old and new values. An unset value is `ABSENT`."""

    path: str
    old: Any
    new: Any


class _Absent:
    """Sentinel type for an unset field."""

    def __repr__(self) -> str:
        return "absent"


ABSENT = _Absent()


def compare_fields(before: Any, after: Any, path: str = "") -> Iterator[FieldChange]:
    """Yield each field that differs, in the order of the new object."""
    if isinstance(before, Mapping) and isinstance(after, Mapping):
        for key in (*after, *(key for key in before if key not in after)):
            child_path = f"{path}.{key}" if path else str(key)
            yield from compare_fields(before.get(key, ABSENT), after.get(key, ABSENT), child_path)
    elif isinstance(before, list) and isinstance(after, list):
        yield from _compare_lists(before, after, path)
    elif before != after:
        old, new = _parse_embedded_json(before), _parse_embedded_json(after)
        if old is not None and new is not None:
            yield from compare_fields(old, new, path)
        else:
            yield FieldChange(path, before, after)


def _parse_embedded_json(value: Any) -> dict[str, Any] | None:
    """Parse a string that holds a JSON object, as KServe's ConfigMap values do."""
    if not isinstance(value, str) or not value.lstrip().startswith("{"):
        return None
    parsed = parse_json(value)
    return parsed if isinstance(parsed, dict) else None


def _compare_lists(before: list[Any], after: list[Any], path: str) -> Iterator[FieldChange]:
    old, new = index_by_identity(before), index_by_identity(after)
    for name in (*new, *(name for name in old if name not in new)):
        yield from compare_fields(old.get(name, ABSENT), new.get(name, ABSENT), f"{path}[{name}]")
    common = [name for name in old if name in new]
    if common != [name for name in new if name in old]:
        yield FieldChange(f"{path} (order)", list(old), list(new))


def index_by_identity(values: list[Any]) -> dict[str, Any]:
    """Index list items by identity, numbering duplicates."""
    named: dict[str, Any] = {}
    counts: Counter[str] = Counter()
    for value in values:
        key = name = _identify(value)
        while key in named:
            counts[name] += 1
            key = f"{name}#{counts[name] + 1}"
        named[key] = value
    return named


def _identify(value: Any) -> str:
    """Return the key that distinguishes a list item from its siblings."""
    if not isinstance(value, Mapping):
        return str(value)
    if "type" in value and "status" in value:
        return str(value["type"])
    matches = value.get("matches") or value.get("match")
    if matches:
        return ", ".join(map(_format_match, matches if isinstance(matches, list) else [matches]))
    is_rule = "route" in value or "backendRefs" in value
    return _get_item_name(value) or ("catch-all" if is_rule else _to_compact_json(value))


def _get_item_name(value: Mapping[str, Any]) -> str:
    """Return the name of a backend, host, canary, container, port, step or revision, or ""."""
    inner = value.get("destination") or value.get("predictor")
    if isinstance(inner, Mapping):
        named = inner.get("host") or inner.get("name")
        return f"{named}{_format_suffix(inner.get('subset'), '/')}" if named else ""
    if "name" in value:
        return f"{value['name']}{_format_suffix(value.get('sectionName'), '/')}"
    steps = ("serviceName", "nodeName", "graphName", "serviceUrl")
    keys = ("host", "path", "type", "port", "key", *steps, "tag", "revisionName")
    return next((str(value[key]) for key in keys if isinstance(value.get(key), str | int)), "")


def _format_suffix(value: Any, mark: str) -> str:
    return f"{mark}{value}" if value else ""


def _format_match(match: Any) -> str:
    """Format a match, using just the path if it has no other conditions."""
    if not isinstance(match, Mapping):
        return str(match)
    path = match.get("path")
    if isinstance(path, Mapping) and set(match) == {"path"}:
        return str(path.get("value"))
    return _to_compact_json(match)


def _to_compact_json(value: Any) -> str:
    return json.dumps(value, sort_keys=True, separators=(",", ":"))
