"""Expand the Go templates in the routing fields of a merged spec.

`gotemplate` knows only flat fields, so nested fields and calls of ``ChildName`` are evaluated here
and passed to it as fields of their own. KServe's templates can reach the whole object. One that
needs more than this module offers makes the prediction unknown.
"""

import re
from collections.abc import Mapping
from typing import Any

from ingressctl.api.formats.go import gotemplate
from ingressctl.api.formats.go.budget import Budget, BudgetExceededError
from ingressctl.api.knative.names import build_child_name
from ingressctl.sources.kserve.llm_service.errors import PredictionError

_ACTION = re.compile(r"\{\{.*?\}\}", re.DOTALL)
_LITERAL = r'`[^`]*`|"[^"\\]*"'
_FIELD = r"(?<![\w)$])(?:\.\w+)+"
_OPERAND = re.compile(
    rf"ChildName\s+({_FIELD}|{_LITERAL})\s+({_FIELD}|{_LITERAL})|({_FIELD})|{_LITERAL}"
)
_REBINDS_DOT = re.compile(r"\{\{-?\s*(?:else\s+)?(?:range|with|template|define|block)\b")


class Expander:
    """Expands the templates of one service. `fields` has keys such as ``.ObjectMeta.Name``."""

    def __init__(self, fields: Mapping[str, gotemplate.Value]) -> None:
        self._fields, self._budget = fields, Budget()
        self._results: dict[str, str] = {}

    def expand(self, value: Any) -> Any:
        """Return a copy of a JSON value with its strings expanded. Raises PredictionError."""
        if isinstance(value, dict):
            return {key: self.expand(item) for key, item in value.items()}
        if isinstance(value, list):
            return [self.expand(item) for item in value]
        if not isinstance(value, str) or "{{" not in value:
            return value
        if value not in self._results:
            try:
                self._results[value] = self._render(value)
            except (gotemplate.TemplateError, BudgetExceededError) as error:
                raise PredictionError(
                    f"the template {value[:200]!r} cannot be evaluated: {error}",
                    "correct the template, or review the routes yourself",
                ) from None
        return self._results[value]

    def _render(self, source: str) -> str:
        self._budget.spend(len(source) + source.count("{{") * (len(source) // 100))
        if _REBINDS_DOT.search(source):
            raise gotemplate.TemplateError("range, with and nested templates are not supported")
        values: dict[str, gotemplate.Value] = {}

        def bind(operand: re.Match[str]) -> str:
            parent, suffix, field = operand.groups()
            if not (parent or field):
                return operand[0]
            name = f"F{len(values)}"
            values[name] = (
                build_child_name(str(self._evaluate(parent)), str(self._evaluate(suffix)))
                if parent
                else self._evaluate(field)
            )
            return f".{name}"

        flat = _ACTION.sub(lambda action: _OPERAND.sub(bind, action[0]), source)
        strings = frozenset(name for name, value in values.items() if isinstance(value, str))
        template = gotemplate.parse_within(self._budget, flat, strings, frozenset(values) - strings)
        return template.render_within(self._budget, values)

    def _evaluate(self, operand: str) -> gotemplate.Value:
        if not operand.startswith("."):
            return operand[1:-1]
        for field in (operand, f".ObjectMeta{operand}"):  # Go promotes embedded fields
            parent, _, key = field.rpartition(".")
            if field in self._fields:
                return self._fields[field]
            if isinstance(entries := self._fields.get(parent), Mapping) and key in entries:
                return entries[key]
        raise gotemplate.TemplateError(f"{operand} is not known")
