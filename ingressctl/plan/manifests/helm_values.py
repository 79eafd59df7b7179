"""Order and merge the values of a Helm release, as each tool that installs one does.

A layer is a mapping, a YAML document or an `Assignment`. Helm itself gets the layers of a chart
that is rendered, and `merge` combines them for any other.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from ingressctl.api.formats.mappings import get_list, get_mapping, get_text
from ingressctl.api.refs import Raw
from ingressctl.plan.manifests import values
from ingressctl.plan.manifests.flux_values import ValuesReference
from ingressctl.plan.manifests.helm_assignments import Assignment

Layer = Raw | str | bytes | Assignment | None
FileReader = Callable[[str], bytes | None]


def merge(layers: Iterable[Layer]) -> Raw:
    """Combine layers, given weakest first. Helm applies --set after files, then --set-string."""
    merged: Raw = {}
    assignments = []
    for layer in layers:
        if isinstance(layer, Assignment):
            assignments.append(layer)
        else:
            merged = _override(merged, _parse(layer))
    for assignment in sorted(assignments, key=lambda assignment: assignment.is_string):
        merged = assignment.apply(merged)
    return merged


def iter_flux_layers(references: Sequence[ValuesReference], inline: Raw) -> Iterator[Layer]:
    """Yield the layers of a HelmRelease: `valuesFrom`, and then `values`."""
    for reference in references:
        path, text = reference.target_path, reference.text
        if not path or text is None:
            yield text
        elif reference.is_literal:
            yield Assignment.of_literal(path, text)
        elif text.startswith(("'", '"')) and text.endswith(text[0]):
            yield Assignment(path, text.strip("'\""), is_string=True)
        else:
            yield Assignment(path, text)
    yield inline


def iter_argo_layers(helm: Raw, read: FileReader) -> Iterator[Layer]:
    """Yield the layers of an Application's source that follow its `valueFiles`."""
    yield helm.get("valuesObject") or helm.get("values")
    for parameter in map(get_mapping, get_list(helm, "parameters")):
        text = _escape_commas(get_text(parameter, "value"))
        yield Assignment(get_text(parameter, "name"), text, parameter.get("forceString") is True)
    for parameter in get_list(helm, "fileParameters"):
        if (data := read(get_text(parameter, "path"))) is not None:
            yield Assignment.of_literal(get_text(parameter, "name"), data.decode(errors="replace"))


def iter_k3s_layers(spec: Raw) -> Iterator[Layer]:
    """Yield the layers of a HelmChart."""
    yield spec.get("valuesContent")
    for path in get_mapping(spec, "set"):
        yield Assignment(path, _escape_commas(get_text(spec, "set", path)))


def iter_kustomize_layers(entry: Raw, read: FileReader, defaults: Layer = None) -> Iterator[Layer]:
    """Yield the layers of an entry of `helmCharts`. `defaults` is the chart's own values.yaml."""
    mode, file = get_text(entry, "valuesMerge"), get_text(entry, "valuesFile")
    inline = entry.get("valuesInline")
    if mode == "merge":  # the inline values only fill in what the file lacks
        yield from (inline, read(file) if file else defaults)
    elif mode == "replace" and inline:
        yield inline
    else:
        yield from (read(file) if file else None, inline)
    yield from (read(str(name)) for name in get_list(entry, "additionalValuesFiles"))


def _escape_commas(text: str) -> str:
    is_list = text.startswith("{") and text.endswith("}")
    return text if is_list else re.sub(r"(?<!\\),", r"\\,", text)


def _parse(content: Raw | str | bytes | None) -> Raw:
    data = content.encode(errors="replace") if isinstance(content, str) else content
    return values.parse_mapping(data) if isinstance(data, bytes) else get_mapping(data)


def _override(base: Any, stronger: Any) -> Any:
    """Merge `stronger` into `base` recursively.

    A null is kept, because it later removes the chart's default.
    """
    if not (isinstance(base, dict) and isinstance(stronger, dict)):
        return stronger
    return base | {key: _override(base.get(key), item) for key, item in stronger.items()}
