"""The gotpl backend for `gotemplate`, sandboxed and metered.

gotpl's own budget counts iterations and calls, but not their size, and starts again for each
template. So every iteration, template call and function call is charged to a `Budget` instead.

Importing gotpl takes about 0.1 s, so this module is only loaded for templates that need more than
field substitution.

`gotpl` has a single release, and this module relies on its internals. It may never receive fixes,
and any new release could break that use. The version is pinned, and no other module uses the
internals, so start here to upgrade or replace it.
"""

import re
from collections.abc import Callable, Iterator, Mapping
from contextvars import ContextVar
from dataclasses import fields, is_dataclass
from functools import wraps
from itertools import islice
from typing import Any, NamedTuple

import gotpl
from gotpl.parse import nodes as syntax
from gotpl.parse.lexer import lex
from gotpl.parse.parser import parse_template
from gotpl.runtime import sync_vm
from gotpl.runtime.callables import PreparedFunctionRegistry
from gotpl.runtime.policy import ExecutionBudgetState

from ingressctl.api.formats.go.budget import MAX_STEPS, Budget
from ingressctl.api.formats.go.gotemplate_types import MAX_SOURCE, TemplateError, Value

MAX_OUTPUT = 64 * 1024

_STEPS_PER_TEMPLATE, _STEPS_PER_TOKEN, _STEPS_PER_CALL = 200, 40, 10
_LIMITS = gotpl.ExecutionBudget(max_output_chars=MAX_OUTPUT, max_template_depth=50)
_NUMBER = re.compile(r"\d+")
_VERB = re.compile(r"%[^a-zA-Z%]*")
_MAX_WIDTH_DIGITS = 4

_ACTIVE: ContextVar[Budget] = ContextVar("budget")
"""The budget of the running template, for its functions."""


class Compiled(NamedTuple):
    """A valid template. `chains` are the field chains that it uses, such as ``.Labels.team``."""

    program: gotpl.Template
    chains: tuple[tuple[str, ...], ...]
    tokens: int


class _Meter(ExecutionBudgetState):
    """Charges for the whole template at each jump, since no more can run before the next one."""

    def __init__(self, budget: Budget, tokens: int) -> None:
        super().__init__(_LIMITS)
        self._budget, self._tokens = budget, tokens

    def consume_output(self, amount: int) -> None:
        super().consume_output(amount)
        self._budget.spend(amount // 4)

    def consume_iteration(self) -> None:
        self._budget.spend(self._tokens)

    def check_template_depth(self, depth: int) -> None:
        super().check_template_depth(depth)
        self._budget.spend(self._tokens + _STEPS_PER_CALL)


class _MeteredMap(gotpl.TypedMap[str, str]):
    """Labels or annotations. `range` sorts all keys, even if it stops after the first."""

    def __iter__(self) -> Iterator[str]:
        _ACTIVE.get().spend(len(self))
        return super().__iter__()


def _measure(value: object) -> int:
    """Return about how many characters a value has when it is printed."""
    if isinstance(value, Mapping):
        return sum(len(key) + len(item) + 2 for key, item in value.items())
    return len(value) if isinstance(value, str | bytes) else len(str(value))


def _estimate_printf(values: tuple[object, ...]) -> int:
    """Return an upper bound for the cost of a `printf` call.

    Any verb can print the largest argument, and a width allocates before anything is written.
    """
    text = str(values[0]) if values else ""
    verbs = _VERB.findall(text)
    widths = _NUMBER.findall(" ".join(verbs))
    if any("*" in verb for verb in verbs) or any(len(item) > _MAX_WIDTH_DIGITS for item in widths):
        raise TemplateError(f"printf: a width in {text!r} is too large")
    largest = max(map(_measure, values[1:]), default=0)
    return (
        _estimate_print(values) + len(verbs) * (largest + _STEPS_PER_CALL) + sum(map(int, widths))
    )


def _estimate_print(values: tuple[object, ...]) -> int:
    return sum(map(_measure, values))


def _estimate_lookup(values: tuple[object, ...]) -> int:
    return sum(len(value) for value in values if isinstance(value, str)) // 16


def _meter(name: str, function: Callable[..., object]) -> Callable[..., object]:
    is_printing = name in ("html", "js", "print", "println", "urlquery")
    estimate = _estimate_print if is_printing else _estimate_lookup
    estimate = _estimate_printf if name == "printf" else estimate

    @wraps(function)
    def run(*values: object) -> object:
        _ACTIVE.get().spend(_STEPS_PER_CALL + estimate(values))
        return function(*values)

    return run


_FUNCTIONS = PreparedFunctionRegistry(
    {
        name: _meter(name, function)
        for name, function in sync_vm._builtin_functions("go").items()
        if name != "call"
    }
)
_SANDBOX = gotpl.SandboxPolicy(allow_functions=_FUNCTIONS, max_template_chars=MAX_SOURCE)


def compile_template(source: str, budget: Budget | None = None) -> Compiled:
    """Parse a template. Raises TemplateError on a syntax error, or BudgetExceededError."""
    if len(source) > MAX_SOURCE:
        raise TemplateError(f"the template has more than {MAX_SOURCE:,} characters")
    try:
        tokens = sum(1 for _ in islice(lex(source), MAX_STEPS // _STEPS_PER_TOKEN))
        steps = _STEPS_PER_TEMPLATE + tokens * _STEPS_PER_TOKEN + len(source)
        (budget or Budget()).spend(steps)
        program = gotpl.Template(source, functions=_FUNCTIONS, sandbox=_SANDBOX)
        return Compiled(program, tuple(_iter_chains(parse_template(source).root)), tokens)
    except (gotpl.TemplateError, RecursionError) as error:
        raise TemplateError(_summarize_error(error)) from None


def render(compiled: Compiled, values: Mapping[str, Value], budget: Budget) -> str:
    """Render a template. Raises TemplateError where Go would fail, or BudgetExceededError."""
    data = {
        name: value if isinstance(value, str) else _MeteredMap(value, "", "string", "string")
        for name, value in values.items()
    }
    template, active = compiled.program, _ACTIVE.set(budget)
    try:
        budget.spend(compiled.tokens + _STEPS_PER_CALL)
        return sync_vm.render_program(
            template._program,
            data,
            functions=template._runtime_functions,
            sandbox=_SANDBOX,
            _namespace=template._namespace,
            _budget_state=_Meter(budget, compiled.tokens),
        )
    except (gotpl.TemplateError, RecursionError) as error:
        budget.spend(0)  # gotpl wraps the errors of functions
        raise TemplateError(_summarize_error(error)) from None
    finally:
        _ACTIVE.reset(active)


def _iter_chains(node: Any) -> Iterator[tuple[str, ...]]:
    """Yield root field chains, skipping the bodies of `with` and `range`, which rebind dot."""
    if isinstance(node, syntax.FieldNode):
        yield node.fields
    elif isinstance(node, syntax.VariableNode):
        if node.name == "$" and node.fields:
            yield node.fields
    elif isinstance(node, syntax.WithNode | syntax.RangeNode):
        yield from _iter_chains(node.pipeline)
    elif isinstance(node, tuple):
        for part in node:
            yield from _iter_chains(part)
    elif is_dataclass(node):
        for item in fields(node):
            yield from _iter_chains(getattr(node, item.name))


def _summarize_error(error: BaseException) -> str:
    return str(error).splitlines()[0] if str(error) else type(error).__name__
