"""Find the edits to fields of KServe's and Knative's kinds that may be newer than ingressctl.

`field_rules` treats the whole spec of these kinds as evaluated, which applies only to known fields.
"""

from collections.abc import Callable

from ingressctl.api.formats.messages import field_paths
from ingressctl.api.refs import Raw, kind_of
from ingressctl.api.schemas import knative_fields, kserve_fields
from ingressctl.core.source import field_findings
from ingressctl.finding_codes import codes


def list_changed(
    before: Raw | None, after: Raw | None, is_absent: Callable[[Raw, str], bool]
) -> list[str]:
    """Return the paths of such fields whose value changes. Deleting the object changes none.

    `is_absent` returns whether the cluster is known to lack an object's field.
    """
    if after is None:
        return []
    group, kind = kind_of(after)
    tree = knative_fields.get_tree((group, kind))
    if group == "serving.kserve.io":
        tree = kserve_fields.get_tree(kind)
    if tree is None:
        return []
    paths = dict.fromkeys(
        finding.path
        for version in filter(None, (before, after))
        for finding in field_findings.report(version, tree)
        if finding.code == codes.FIELD_MAY_BE_NEWER and not is_absent(version, finding.path)
    )
    return [
        f"{path} of {kind}"
        for path in paths
        if field_paths.get_value(before or {}, path) != field_paths.get_value(after, path)
    ]
