"""Render placeholders such as ``{{.Name}}`` in a runtime's container.

KServe renders the container's JSON as a single template, which breaks placeholders that contain
quotes. A compatibility switch renders each string separately.
"""

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from ingressctl.api import limits
from ingressctl.api.formats.go import gotemplate
from ingressctl.api.formats.go.budget import Budget, BudgetExceededError
from ingressctl.api.kserve.inferenceservices import FRAMEWORKS
from ingressctl.api.refs import MAPPINGS, Raw, annotations_of, labels_of, ref_of
from ingressctl.sources.kserve.inferenceservice.podspec.pods import COLLOCATED, MAIN

_STRINGS = frozenset({"Name", "Namespace"})
_MAPS = frozenset({"Labels", "Annotations"})

_ESCAPED_QUOTE = re.compile(r'\{\{[^{}]*\\"')

_GO_ORDER = ("name", "image", "command", "args", "workingDir", "ports", "envFrom", "env")

Values = Mapping[str, str | Mapping[str, str]]


def render(container: Raw, values: Values, *, per_string: bool, budget: Budget) -> Raw:
    """Render the container's placeholders. Raises ValueError."""
    if "{{" not in repr(container):
        return container
    renderer = _Renderer(values, budget)
    if per_string:
        filled: Raw = renderer.render_strings(container)
        return filled
    source = _encode_like_go(container)
    if _ESCAPED_QUOTE.search(source):
        raise gotemplate.TemplateError(r'template: container-tmpl:1: unexpected "\\\\" in operand')
    try:
        parsed: Raw = json.loads(renderer.render_text(source))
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


class _Renderer:
    """Renders the strings of one object, and parses equal ones once."""

    def __init__(self, values: Values, budget: Budget) -> None:
        self._values, self._budget = values, budget

    def render_strings(self, value: Any) -> Any:
        if isinstance(value, str):
            return self.render_text(value) if "{{" in value else value
        if isinstance(value, MAPPINGS):
            return {key: self.render_strings(item) for key, item in value.items()}
        if isinstance(value, list):
            return [self.render_strings(item) for item in value]
        return value

    def render_text(self, source: str) -> str:
        """Render a template, treating missing labels and annotations as empty."""
        budget = self._budget
        template = budget.parsed.get(source)
        if template is None:
            template = gotemplate.parse_within(budget, source, _STRINGS, _MAPS)
            budget.parsed[source] = template
        missing: dict[str, dict[str, str]] = {}
        for chain in template.find_missing_keys(self._values):
            root, _, key = chain.removeprefix(".").partition(".")
            missing.setdefault(root, {})[key] = ""
        complete: dict[str, Any] = dict(self._values)
        for root, keys in missing.items():
            complete[root] = {**complete[root], **keys}
        return template.render_within(budget, complete)


def find_limit_violation(obj: Raw) -> limits.Violation | None:
    """Return the string at which a service's or a runtime's own templates use up the budget.

    Other errors depend on the runtime that is selected, so the reconciler reports them.
    """
    ref = ref_of(obj)
    names = {"Name": ref.name, "Namespace": ref.namespace}
    maps = {"Labels": labels_of(obj), "Annotations": annotations_of(obj)}
    renderer = _Renderer({**names, **maps}, Budget())
    for path, container in _iter_rendered_containers(obj):
        for field, source in _iter_templates(container, path):
            try:
                renderer.render_text(source)
            except BudgetExceededError as error:
                return limits.Violation(limits.format_path(field), f"cannot be rendered: {error}")
            except gotemplate.TemplateError:
                break  # the reconciler stops there too
    return None


def _iter_rendered_containers(obj: Raw) -> Iterator[tuple[limits.Path, Any]]:
    is_service = obj.get("kind") == "InferenceService"
    for parent in ("predictor.", "canary.*.predictor.") if is_service else ("",):
        for key in ("model", *FRAMEWORKS):
            yield from limits.select(obj, f"spec.{parent}{key}")
        for path, container in limits.select(obj, f"spec.{parent}containers.*"):
            name = container.get("name") if isinstance(container, MAPPINGS) else None
            if name == COLLOCATED or (name == MAIN and not is_service):
                yield path, container


def _iter_templates(value: Any, path: limits.Path) -> Iterator[tuple[limits.Path, str]]:
    if isinstance(value, str) and "{{" in value:
        yield path, value
    elif isinstance(value, dict | list):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _iter_templates(item, (*path, key))
