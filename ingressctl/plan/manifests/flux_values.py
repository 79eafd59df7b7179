"""Read the `valuesFrom` entries of Flux's HelmRelease."""

import re
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw, ref_of
from ingressctl.plan.manifests import values

_SEPARATOR = re.compile(r"(?<!\\)\.")


class ValuesReference(NamedTuple):
    """One entry. `text` is None unless a ConfigMap in the repository has it."""

    kind: str
    name: str
    key: str
    text: str | None
    target_path: str
    is_literal: bool

    @property
    def holder(self) -> str:
        """The ConfigMap or Secret, as messages name it."""
        return f"{self.kind} {self.name}"

    def has_value(self, path: str) -> bool:
        """Return whether the entry sets a dotted path, or something below it."""
        if self.target_path:
            return f"{self.target_path}.".startswith(f"{path}.")
        return _has_path(values.parse_mapping((self.text or "").encode()), path)


def read_references(release: Raw, neighbors: Sequence[Raw]) -> list[ValuesReference]:
    """Return the entries in their order. Of several equal `neighbors`, the first is used."""
    references = []
    for entry in map(get_mapping, get_list(release.get("spec"), "valuesFrom")):
        kind, name = get_text(entry, "kind"), get_text(entry, "name")
        key = get_text(entry, "valuesKey") or "values.yaml"
        holders = select_holders(neighbors, kind, name, ref_of(release).namespace)
        data = get_mapping(holders[0], "data") if holders and kind == "ConfigMap" else {}
        text = get_text(data, key) if key in data else None
        path, is_literal = get_text(entry, "targetPath"), entry.get("literal") is True
        references.append(ValuesReference(kind, name, key, text, path, is_literal))
    return references


def select_holders(objects: Iterable[Raw], kind: str, name: str, namespace: str) -> list[Raw]:
    """Return the objects that a reference can mean. One without a namespace may get any."""
    return [
        obj
        for obj in objects
        if obj["kind"] == kind
        and get_text(obj, "metadata", "name") == name
        and (not namespace or get_text(obj, "metadata", "namespace") in ("", namespace))
    ]


def iter_contested_paths(references: Sequence[ValuesReference], inline: Raw) -> Iterator[str]:
    """Yield the target paths that may lose to another value, although Helm's flags always win.

    Flux merges the inline values again at the end. A target path survives that only inside a
    mapping which came from the inline values alone.
    """
    for index, reference in enumerate(references):
        if not reference.target_path:
            continue
        path = reference.target_path.partition("[")[0]
        top_key = _SEPARATOR.split(path)[0]
        is_set_later = any(later.has_value(path) for later in references[index + 1 :])
        is_shared = any(earlier.has_value(top_key) for earlier in references[:index])
        loses_to_inline = _has_path(inline, path) and (is_shared or path == top_key)
        if is_set_later or loses_to_inline:
            yield reference.target_path


def _has_path(content: Raw, path: str) -> bool:
    *parents, last = (key.replace("\\.", ".") for key in _SEPARATOR.split(path))
    return last in get_mapping(content, *parents)
