"""Compare actual objects with those that a case expects."""

import re
from collections.abc import Iterable, Mapping
from typing import Any

import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.refs import Raw, Ref, controller_ref, ref_of
from ingressctl.core.kinds import HTTP_ROUTE, INGRESS, KNATIVE_SERVICE, VIRTUAL_SERVICE
from tests.cases.case_loader import DEFAULT_COMPAT

MISSING = object()
_ROUTES = (HTTP_ROUTE, INGRESS, VIRTUAL_SERVICE)
_LABELED = {"InferenceService": _ROUTES, "InferenceGraph": (*_ROUTES, KNATIVE_SERVICE)}
_VARIABLE = re.compile(r"\.env\[\d+\]\.value$")


def parse_documents(text: str | None) -> list[dict[str, Any]]:
    """Parse YAML manifests, flattening Lists."""
    found: list[dict[str, Any]] = []
    for document in yaml.load_all(text or "", yaml.CSafeLoader):
        if document and document.get("kind", "").endswith("List") and "items" in document:
            found.extend(document["items"])
        elif document:
            found.append(document)
    return found


def compare_objects(actual: Iterable[Raw], expected: Iterable[Raw]) -> list[str]:
    """Require exactly the expected objects, with equal spec, labels and annotations."""
    have = {ref_of(obj): obj for obj in actual}
    want = {ref_of(obj): obj for obj in expected}
    failures = [f"{ref}: not expected" for ref in sorted(set(have) - set(want))]
    failures += [f"{ref}: missing" for ref in sorted(set(want) - set(have))]
    for ref in sorted(set(have) & set(want)):
        failures += [f"{ref}: {failure}" for failure in compare_object(have[ref], want[ref])]
    return failures


def add_route_labels(compat: str, expected: Iterable[Raw], actual: Iterable[Raw]) -> list[Raw]:
    """Return the expected objects, under the default mode with the label of `label-routes`."""
    owners = {ref_of(obj): controller_ref(obj) for obj in actual if compat == DEFAULT_COMPAT}
    return [_add_route_label(obj, owners.get(ref_of(obj))) for obj in expected]


def _add_route_label(obj: Raw, owner: Ref | None) -> Raw:
    if owner is None or ref_of(obj).group_kind not in _LABELED.get(owner.kind, ()):
        return obj
    label = {f"serving.kserve.io/{owner.kind.lower()}": owner.name}
    return apply_merge_patch(obj, {"metadata": {"labels": label}})


def compare_object(actual: Raw, expected: Raw) -> list[str]:
    failures: list[str] = []
    for key in ("labels", "annotations"):
        left = (actual.get("metadata") or {}).get(key) or {}
        right = (expected.get("metadata") or {}).get(key) or {}
        failures += diff_values(left, right, f"metadata.{key}")
    failures += diff_values(actual.get("spec"), expected.get("spec"), "spec")
    return failures


def diff_values(actual: Any, expected: Any, path: str) -> list[str]:
    """Describe every path at which two values differ."""
    if isinstance(actual, Mapping) and isinstance(expected, Mapping):
        failures: list[str] = []
        for key in sorted({*actual, *expected}, key=str):
            failures += diff_values(
                actual.get(key, MISSING), expected.get(key, MISSING), f"{path}.{key}"
            )
        return failures
    if isinstance(actual, list) and isinstance(expected, list) and len(actual) == len(expected):
        return [
            failure
            for index, (left, right) in enumerate(zip(actual, expected, strict=True))
            for failure in diff_values(left, right, f"{path}[{index}]")
        ]
    if actual == expected or _is_empty_env_value(path, actual, expected):
        return []
    return [f"{path}: is {_show(actual)}, expected {_show(expected)}"]


def _is_empty_env_value(path: str, *values: Any) -> bool:
    """Treat an empty env value as absent, because the API server omits it."""
    return _VARIABLE.search(path) is not None and all(value in (MISSING, "") for value in values)


def _show(value: Any) -> str:
    return "absent" if value is MISSING else repr(value)


def check_subset(actual: Any, expected: Any, path: str) -> list[str]:
    """Check that `actual` contains `expected`.

    A null matches an absent or empty value. Conditions are matched by type.
    """
    if expected is None:
        empty = actual in (MISSING, None, "", {}, [])
        return [] if empty else [f"{path}: is {_show(actual)}, expected absent"]
    if isinstance(expected, Mapping):
        if not isinstance(actual, Mapping):
            return [f"{path}: is {_show(actual)}, expected {_show(expected)}"]
        return [
            failure
            for key, value in expected.items()
            for failure in check_subset(actual.get(key, MISSING), value, f"{path}.{key}")
        ]
    if path.endswith("conditions") and isinstance(expected, list):
        return _check_conditions(actual, expected, path)
    if isinstance(expected, list):
        if not isinstance(actual, list) or len(actual) != len(expected):
            return [f"{path}: is {_show(actual)}, expected {_show(expected)}"]
        return [
            failure
            for index, (left, right) in enumerate(zip(actual, expected, strict=True))
            for failure in check_subset(left, right, f"{path}[{index}]")
        ]
    return [] if actual == expected else [f"{path}: is {_show(actual)}, expected {_show(expected)}"]


def _check_conditions(actual: Any, expected: list[Mapping[str, Any]], path: str) -> list[str]:
    by_type = {item["type"]: item for item in (actual if isinstance(actual, list) else [])}
    failures: list[str] = []
    for condition in expected:
        kind = condition["type"]
        found = by_type.get(kind, MISSING)
        where = f"{path}[{kind}]"
        if condition.get("status", MISSING) is None:
            failures += [] if found is MISSING else [f"{where}: must not exist"]
        else:
            failures += check_subset(found, condition, where)
    return failures


def kind_of(ref: Ref) -> tuple[str, str]:
    return (ref.group, ref.kind)
