"""Read the edits that a finding's help asks for, and apply them as a user would.

The help is read as it is printed, so a new remedy is followed as soon as it uses one of the
phrases here. One that edits an object in other words fails a test until it gets a pattern.
"""

import copy
import json
import re
from functools import reduce
from itertools import pairwise
from operator import getitem
from typing import NamedTuple

from ingressctl.api.access.settings import API_KEYS
from ingressctl.api.formats.mappings import omit_keys
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Ref, ref_of
from ingressctl.plan.manifests import ownership

EDITING = re.compile(
    r"kubectl (?:-n \S+ )?(?:annotate|delete|label|patch)\b"
    r"|(?:^|, |then |and )(?:also )?"
    r"(?:(?:annotate|delete|label|patch) (?!or )"
    r"|(?:add|remove|set) (?:the|its) (?:annotation|label))"
)
"""Finds the alternatives of a help that delete, patch, label or annotate an object."""

_KEY = r"(?P<key>[\w.-]+/[\w.-]*\w)"
_VALUE = r"\"?(?P<value>[\w./-]*\w)\"?"
_SECTION = r"(?P<section>annotat|label)(?:e|ion)?"
_METADATA_PATH = re.compile(r"(?P<holder>.*)\.(?P<map>annotations|labels)\[\"?(?P<key>[^]\"]+)\"?]")
_COMPONENTS = ("spec.predictor", "spec.transformer", "spec.explainer")
_SHORT_KINDS = {"isvc": "inferenceservice", "ksvc": "kservice", "hpa": "horizontalpodautoscaler"}


class Edit(NamedTuple):
    """Sets the field at `path`, or removes it if `value` is None. No path deletes the object."""

    ref: Ref
    path: tuple = ()
    value: object = None

    @property
    def patch(self):
        patch = self.value
        for name in reversed(self.path):
            patch = {name: patch}
        return patch


def split(text):
    """Return the alternatives of a help."""
    return re.split(r", or |; (?!then |select it )(?:or )?", text)


def parse(text, advice, snapshot):
    """Return the edits of one alternative, with those of a status first."""
    found = [
        edit
        for pattern, read in _PHRASES
        for match in re.finditer(pattern, text)
        for edit in read(match, advice, snapshot)
    ]
    distinct = {repr(edit): edit for edit in found}  # a value can be a list
    return sorted(distinct.values(), key=lambda edit: edit.path[:1] != ("status",))


def apply(edit, inputs, snapshot):
    """Return the inputs after an edit. An object that a user wrote is applied again."""
    namespace = dict(pairwise(inputs.flags)).get("-n", "default")

    def is_among(obj, refs):
        return not {ref_of(obj), ref_of(obj)._replace(namespace=namespace)}.isdisjoint(refs)

    def update(objects):
        return [
            apply_merge_patch(obj, edit.patch) if is_among(obj, [edit.ref]) else obj
            for obj in objects
        ]

    stored, written = inputs.stored, inputs.written
    if not edit.path:
        deleted = {edit.ref, *ownership.iter_descendants([edit.ref], snapshot)}
        stored, written = (
            [obj for obj in side if not is_among(obj, deleted)] for side in (stored, written)
        )
    elif edit.path[0] == "status":
        stored, written = update(stored), update(written)
    elif is_generated(edit.ref, snapshot):  # its gateway will report on the rewritten route
        stored = [
            omit_keys(obj, "status") if is_among(obj, [edit.ref]) else obj for obj in update(stored)
        ]
    elif any(is_among(obj, [edit.ref]) for obj in written):
        written = update(written)
    else:
        written = [*written, *update(obj for obj in stored if is_among(obj, [edit.ref]))]
    return inputs._replace(stored=stored, written=written)


def is_generated(ref, snapshot):
    return len(list(ownership.iter_owner_chain(ref, snapshot))) > 1


def _find_objects(kinds, name, advice, snapshot):
    """Yield the objects that kubectl selects in the finding's namespace."""
    for word in kinds.split(","):
        kind = _SHORT_KINDS.get(word, word.partition(".")[0]).removesuffix("s")
        for ref in map(ref_of, snapshot):
            is_knative = ref.group_kind == ("serving.knative.dev", "Service")
            own_kind = "kservice" if is_knative else ref.kind.lower().removesuffix("s")
            names = (name, advice.refs[0].name if name == "NAME" else name)
            if own_kind == kind and ref.name in names and ref.namespace == advice.refs[0].namespace:
                yield ref


def _read_command(match, advice, snapshot):
    words = re.sub(r" -n \S+| --subresource status| --type.\w+| --[\w-]+", "", match[2]).split()
    if match[1] == "delete" and "/" in words[0]:
        targets, arguments = [word.split("/") for word in words], []
    elif "/" in words[0]:
        targets, arguments = [words[0].split("/")], words[1:]
    else:
        targets, arguments = [words[:2]], words[2:]
    for ref in (ref for target in targets for ref in _find_objects(*target, advice, snapshot)):
        if match[1] == "delete":
            yield Edit(ref)
        elif match[1] == "patch":
            patch = json.loads(re.search(r"-p '(.*)'", match.string[match.start() :])[1])
            if isinstance(patch, list):
                patch = {"spec": _apply_json_patch(snapshot.get(ref), patch)["spec"]}
            yield from (Edit(ref, *leaf) for leaf in _iter_leaves(patch))
        else:
            section = "labels" if match[1] == "label" else "annotations"
            for key, is_set, value in (word.partition("=") for word in arguments):
                path = ("metadata", section, key.removesuffix("-"))
                yield Edit(ref, path, value.strip("'\"") if is_set else None)


def _apply_json_patch(obj, operations):
    """Apply operations that each set, append or remove a value."""
    obj = copy.deepcopy(obj)
    for operation in operations:
        keys = operation["path"].split("/")[1:]
        *parents, last = (int(key) if key.isdigit() else key for key in keys)
        parent = reduce(getitem, parents, obj)
        if last == "-":
            parent.append(operation["value"])
        elif operation["op"] == "remove":
            del parent[last]
        else:
            parent[last] = operation["value"]
    return obj


def _iter_leaves(value, path=()):
    if not isinstance(value, dict):
        yield path, value
        return
    for name, inner in value.items():
        yield from _iter_leaves(inner, (*path, name))


def _read_metadata(match, advice, snapshot):
    """The key defaults to the one that the finding is about, and so does a component."""
    fields, located = match.groupdict(), _METADATA_PATH.fullmatch(advice.path)
    named = re.search(rf"annotation {_KEY}", advice.message)
    key = fields.get("key") or (located and located["key"]) or (named and named["key"])
    section = "labels" if fields["section"] == "label" else "annotations"
    is_same_map = located and located["map"] == section and "visibility" not in (key or "")
    holder = located["holder"].split(".") if is_same_map else ["metadata"]
    if key:
        yield Edit(advice.refs[0], (*holder, section, key), fields.get("value"))


def _read_private(match, advice, snapshot):
    for domain in ("kserve.io", "knative.dev"):
        path = ("metadata", "labels", f"networking.{domain}/visibility")
        yield Edit(advice.refs[0], path, "cluster-local")


def _read_credentials(match, advice, snapshot):
    yield Edit(advice.refs[0], ("metadata", "annotations", API_KEYS), "keys")


def _read_field(match, advice, snapshot):
    yield Edit(advice.refs[0], tuple(match["path"].split(".")), int(match["number"]))


def _read_protocol(match, advice, snapshot):
    yield Edit(advice.refs[0], ("spec", "predictor", "model", "protocolVersion"), match[1])


def _read_removal(match, advice, snapshot):
    """Remove the named field, or the one that the finding is about, unless it is in a list."""
    path = match.groupdict().get("path") or advice.path
    if located := _METADATA_PATH.fullmatch(path):
        yield Edit(advice.refs[0], (*located["holder"].split("."), located["map"], located["key"]))
    elif re.fullmatch(r"spec(\.\w+)+", path) and path not in _COMPONENTS:
        yield Edit(advice.refs[0], tuple(path.split(".")))


def _read_deletion(match, advice, snapshot):
    yield Edit(advice.refs[0])


_PHRASES = (
    (r"kubectl(?: -n \S+)? (annotate|delete|label|patch)((?: [^\s,]+(?:,\w\S*)?)+)", _read_command),
    (rf"(?:set|add) the {_SECTION} {_KEY}(?: of \w+ \S+)?(?:: | to |=){_VALUE}", _read_metadata),
    (rf"set the {_SECTION} to {_VALUE}", _read_metadata),
    (rf"{_SECTION} (?:it|the \w+) (?:with )?{_KEY}(?:: |=){_VALUE}", _read_metadata),
    (rf"remove (?:the|its) {_SECTION}\b(?: {_KEY})?", _read_metadata),
    (rf"^add (?:the annotation )?{API_KEYS} or ", _read_credentials),
    (r"label the \w+ cluster-local|^make it private", _read_private),
    (r"set (?P<path>spec(?:\.\w+)+) to (?:at least )?(?P<number>\d+)", _read_field),
    (r"set model\.protocolVersion to ([\w-]+)", _read_protocol),
    (r"^remove (?:it|the field|the setting|this one)$", _read_removal),
    (r"^remove (?P<path>spec(?:\.\w+)+)", _read_removal),
    (
        r"^delete (?:it$|the (?:existing |old )?(?:DomainMapping|object|Knative))",
        _read_deletion,
    ),
)
