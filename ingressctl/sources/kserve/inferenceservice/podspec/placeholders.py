"""Render placeholders such as ``{{.Name}}`` in a runtime's container.

KServe renders the container's JSON as a single template, which breaks placeholders that contain
quotes. A compatibility switch renders each string separately.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats import gotemplate
from ingressctl.api.refs import MAPPINGS, Raw

_STRINGS = frozenset({"Name", "Namespace"})
_MAPS = frozenset({"Labels", "Annotations"})

_ESCAPED_QUOTE = re.compile(r'\{\{[^{}]*\\"')

_GO_ORDER = ("name", "image", "command", "args", "workingDir", "ports", "envFrom", "env")

Values = Mapping[str, str | Mapping[str, str]]


def render(container: Raw, values: Values, *, per_string: bool) -> Raw:
    """Render the container's placeholders. Raises TemplateError or ValueError."""
    if "{{" not in repr(container):
        return container
    if per_string:
        filled: Raw = _render_strings(container, values)
        return filled
    source = _encode_like_go(container)
    if _ESCAPED_QUOTE.search(source):
        raise gotemplate.TemplateError(r'template: container-tmpl:1: unexpected "\\\\" in operand')
    try:
        parsed: Raw = json.loads(_render_text(source, values))
    except gotemplate.UnknownFieldError as error:
        raise gotemplate.TemplateError(_format_go_error(error, source)) from None
    return parsed


def _encode_like_go(container: Raw) -> str:
    """Return compact JSON with known fields in Go's struct order."""
    order = {key: position for position, key in enumerate(_GO_ORDER)}
    keys = sorted(container, key=lambda key: order.get(key, len(order)))
    return json.dumps({key: container[key] for key in keys}, separators=(",", ":"))


def _format_go_error(error: gotemplate.UnknownFieldError, source: str) -> str:
    """Return the error as Go's text/template reports it, including the offset."""
    position, name = source.find(error.chain), error.chain.split(".")[1]
    return (
        f'template: container-tmpl:1:{position}: executing "container-tmpl" at <{error.chain}>: '
        f"can't evaluate field {name} in type v1.ObjectMeta"
    )


def _render_strings(value: Any, values: Values) -> Any:
    if isinstance(value, str):
        return _render_text(value, values) if "{{" in value else value
    if isinstance(value, MAPPINGS):
        return {key: _render_strings(item, values) for key, item in value.items()}
    if isinstance(value, list):
        return [_render_strings(item, values) for item in value]
    return value


def _render_text(source: str, values: Values) -> str:
    """Render a template, treating missing labels and annotations as empty."""
    template = gotemplate.parse(source, _STRINGS, _MAPS)
    complete: dict[str, gotemplate.Value] = dict(values)
    for chain in gotemplate.find_missing_keys(source, values):
        root, _, key = chain.removeprefix(".").partition(".")
        complete[root] = {**dict(complete[root]), key: ""}  # type: ignore[arg-type]
    return template.render(complete)
