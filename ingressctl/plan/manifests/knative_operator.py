"""Derive Knative's ConfigMaps from the operator's KnativeServing.

The operator copies ``spec.config.NAME`` or ``spec.config.config-NAME`` into ``config-NAME``.
"""

from collections.abc import Sequence

from ingressctl.api.formats.mappings import format_scalar
from ingressctl.api.refs import Raw, Ref, ref_of
from ingressctl.core.kinds import CONFIG_MAP, KNATIVE_SERVING
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.manifests.loader import Document


def add_config_maps(
    documents: Sequence[Document], namespace: str, base: Snapshot | None = None
) -> list[Document]:
    """Return the documents with the ConfigMaps that the operator would write to `namespace`.

    The operator's keys override those of a ConfigMap among the documents. A section that the
    KnativeServing in `base` has and the new one lacks is reset.
    """
    result = list(documents)
    for item in documents:
        ref = ref_of(item.obj)
        if ref.group_kind != KNATIVE_SERVING:
            continue
        sections: dict[str, Raw] = {
            name: {} for name in _read_sections((base.get(ref) if base else None) or {})
        }
        positions = {ref_of(other.obj): index for index, other in enumerate(result)}
        for name, data in (sections | _read_sections(item.obj)).items():
            index = positions.get(Ref(*CONFIG_MAP, namespace, name))
            if index is None:
                metadata = {"name": name, "namespace": namespace}
                obj = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": data}
                result.append(Document(obj, item.origin))
            else:
                written = result[index]
                merged = {**(written.obj.get("data") or {}), **data}
                result[index] = Document({**written.obj, "data": merged}, written.origin)
    return result


def _read_sections(obj: Raw) -> dict[str, Raw]:
    """Return the data by ConfigMap name. A section with the prefix wins over one without."""
    config = (obj.get("spec") or {}).get("config")
    sections = config.items() if isinstance(config, dict) else ()
    return {
        f"config-{name.removeprefix('config-')}": {
            key: format_scalar(value) for key, value in data.items() if value is not None
        }
        for name, data in sorted(sections, key=lambda item: item[0].startswith("config-"))
        if isinstance(data, dict)
    }
