"""Keep the stored value of each field that a deployer is configured to ignore.

That is `spec.ignore` of a Flux Kustomization, or `ignoreDifferences` of an Argo CD Application with
the sync option RespectIgnoreDifferences. Both set such a field only when they create the object.

Of Argo CD's rules, only JSON pointers and jq expressions that are plain paths are read.
"""

import fnmatch
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from ingressctl.api.formats import selectors
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items, omit_keys
from ingressctl.api.refs import Raw, annotations_of, labels_of, ref_of

_JQ_FIELD = re.compile(r'\.(\w+)|\.?\["([^"]+)"\]|\."([^"]+)"|\[(\d+)\]')


def read_argo_rules(spec: Raw) -> Iterator[Raw]:
    """Yield the rules of an Application in Flux's form. A jq expression must be a plain path."""
    options = get_list(get_mapping(spec, "syncPolicy"), "syncOptions")
    if "RespectIgnoreDifferences=true" not in options:
        return
    for rule in list_items(spec, "ignoreDifferences"):
        target = {key: fnmatch.translate(get_text(rule, key)) for key in ("group", "kind")}
        target |= {key: re.escape(get_text(rule, key)) for key in ("name", "namespace")}
        paths = list(get_list(rule, "jsonPointers"))
        for expression in map(str, get_list(rule, "jqPathExpressions")):
            if not _JQ_FIELD.sub("", expression):
                keys = map("".join, _JQ_FIELD.findall(expression))
                paths.append("".join(f"/{_escape(key)}" for key in keys))
        yield {"paths": paths, "target": target}


def list_pointers(rules: Iterable[Raw], obj: Raw) -> list[str]:
    """Return the JSON pointers of the rules whose target selects an object."""
    selecting = (rule for rule in rules if _is_selected(obj, get_mapping(rule, "target")))
    return [str(path) for rule in selecting for path in get_list(rule, "paths") if path]


def restore(obj: Raw, stored: Raw, pointer: str) -> Raw:
    """Return an object with the stored value at a pointer, or without the field if it has none."""
    keys = [key.replace("~1", "/").replace("~0", "~") for key in pointer.split("/")[1:]]
    return dict(_restore(obj, stored, keys)) if keys else obj


def _restore(value: Any, stored: Any, keys: Sequence[str]) -> Any:
    if not keys or value == stored:
        return stored
    key, rest = keys[0], keys[1:]
    if isinstance(value, list):
        index = int(key) if key.isdecimal() and len(key) < 10 else len(value)
        if not isinstance(stored, list) or index >= min(len(value), len(stored)):
            return value
        return [*value[:index], _restore(value[index], stored[index], rest), *value[index + 1 :]]
    if value is not None and not isinstance(value, dict):
        return value
    fields = value or {}
    inner = _restore(fields.get(key), get_mapping(stored).get(key), rest)
    if inner is None:
        return omit_keys(fields, key) if key in fields else value
    return {**fields, key: inner}


def _is_selected(obj: Raw, target: Raw) -> bool:
    names = ref_of(obj)._asdict() | {"version": str(obj["apiVersion"]).rpartition("/")[2]}
    try:
        return (
            all(re.fullmatch(get_text(target, key) or ".*", name) for key, name in names.items())
            and selectors.parse(get_text(target, "labelSelector")).selects(labels_of(obj))
            and selectors.parse(get_text(target, "annotationSelector")).selects(annotations_of(obj))
        )
    except re.PatternError, selectors.InvalidSelectorError:
        return False


def _escape(key: str) -> str:
    return key.replace("~", "~0").replace("/", "~1")
