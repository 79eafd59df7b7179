"""Let a kind's CRD overrule ingressctl's own schema, which describes only one release of it."""

import re
from collections.abc import Callable, Iterable, Iterator

from ingressctl.api import dns
from ingressctl.api.formats.mappings import get_list, get_mapping, get_text, list_items
from ingressctl.api.formats.messages import field_paths
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Raw
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Snapshot
from ingressctl.finding_codes import codes

_RULE_NAME = re.compile(r"spec\.rules\[\d+\]\.name")
"""Before Gateway API 1.7, the standard CRDs let such a name repeat."""


def correct(
    findings: Iterable[Finding], snapshot: Snapshot, read_crd: Callable[[Kind], Raw | None]
) -> Iterator[Finding]:
    """Drop the errors that a CRD refutes. A field that it declares is newer, and not a typo."""
    for finding in findings:
        is_about_schema = finding.code in (codes.UNKNOWN_FIELD, codes.INVALID_ROUTE)
        obj = snapshot.get(finding.refs[0]) if is_about_schema else None
        crd = read_crd(finding.refs[0].group_kind) if obj else None
        if not (obj and crd and find_schema(crd, obj, finding.path)):
            yield finding
        elif finding.code == codes.UNKNOWN_FIELD:
            yield replace(finding, code=codes.FIELD_MAY_BE_NEWER)
        elif not _is_accepted(crd, obj, finding.path):
            yield finding


def find_schema(crd: Raw, obj: Raw, path: str) -> Raw:
    """Return the schema that a CRD declares for a field in the object's version, or {}."""
    name = str(obj["apiVersion"]).rpartition("/")[2]
    versions = list_items(crd.get("spec"), "versions")
    version = next((item for item in versions if item.get("name") == name), None)
    schema = get_mapping(version, "schema", "openAPIV3Schema")
    for _, field in field_paths.split(path):
        declared = get_mapping(schema, "properties", field) or get_mapping(schema, "items")
        schema = declared or get_mapping(schema, "additionalProperties")
    return schema


def _is_accepted(crd: Raw, obj: Raw, path: str) -> bool:
    """Return whether a CRD allows a value, as far as that shows without evaluating its rules."""
    schema, value = find_schema(crd, obj, path), field_paths.get_value(obj, path)
    if "enum" in schema:
        return value in get_list(schema, "enum")
    if _RULE_NAME.fullmatch(path) and isinstance(value, str) and not dns.subdomain_fault(value):
        rules = list_items(find_schema(crd, obj, "spec.rules"), "x-kubernetes-validations")
        return not any("unique" in get_text(rule, "message") for rule in rules)
    return False
