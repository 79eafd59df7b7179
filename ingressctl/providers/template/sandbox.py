"""A Jinja2 environment for untrusted templates.

There is no loader, so templates cannot read files. Loops and calls share a step budget, and strings
and lists have size limits. Jinja2's sandbox blocks access to Python internals. It has no hooks for
loops or concatenation, so those are instrumented in the syntax tree before compilation.
"""

import traceback
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextvars import ContextVar
from typing import Any

import jinja2
from jinja2 import nodes
from jinja2.sandbox import ImmutableSandboxedEnvironment

from ingressctl.providers.template.errors import ProviderTemplateError

MAX_STEPS = 100_000
MAX_TEXT = 256 * 1024
MAX_ITEMS = 10_000

_STEPS: ContextVar[list[int]] = ContextVar("steps")
_DATA_ERRORS = (ArithmeticError, AttributeError, LookupError, RecursionError, TypeError, ValueError)
_STRING_METHODS = frozenset(
    "startswith endswith lower upper title strip lstrip rstrip removeprefix removesuffix "
    "split rsplit partition rpartition count find isdigit isalnum".split()
)
_FILTERS = frozenset(
    "default d first last length count lower upper trim int string list sort unique join "
    "map select reject selectattr rejectattr items dictsort tojson batch sum min max "
    "reverse abs round replace".split()
)
_TESTS = frozenset(
    "defined undefined none string number mapping sequence iterable in eq ne lt le gt ge "
    "equalto sameas true false boolean even odd lower upper".split()
)


class _SandboxLimitError(jinja2.TemplateRuntimeError):
    """A template exceeded a sandbox limit."""


class _Environment(ImmutableSandboxedEnvironment):
    intercepted_binops = frozenset({"+", "*", "**", "%"})

    def is_safe_attribute(self, obj: Any, attr: str, value: Any) -> bool:
        if isinstance(obj, str):
            return attr in _STRING_METHODS
        return super().is_safe_attribute(obj, attr, value)

    def call_binop(self, context: Any, operator: str, left: Any, right: Any) -> Any:
        if operator == "**" or (operator == "%" and isinstance(left, str)):
            raise _SandboxLimitError(f"operator {operator} is not available")
        if operator == "*" and not (_is_small_number(left) and _is_small_number(right)):
            raise _SandboxLimitError("only numbers can be multiplied")
        return _check_size(super().call_binop(context, operator, left, right))

    def call(self, context: Any, obj: Any, *args: Any, **kwargs: Any) -> Any:
        _spend(1)
        return _check_size(super().call(context, obj, *args, **kwargs))


def _is_small_number(value: Any) -> bool:
    return isinstance(value, int | float) and abs(value) < 10**9


def _check_size(value: Any) -> Any:
    if isinstance(value, str) and len(value) > MAX_TEXT:
        raise _SandboxLimitError(f"a string has more than {MAX_TEXT} characters")
    if isinstance(value, list | tuple | dict) and len(value) > MAX_ITEMS:
        raise _SandboxLimitError(f"a list has more than {MAX_ITEMS} entries")
    return value


def _spend(steps: int) -> None:
    budget = _STEPS.get()
    budget[0] -= steps
    if budget[0] < 0:
        raise _SandboxLimitError(f"more than {MAX_STEPS} steps")


def _count_iterations(items: Iterable[Any]) -> Iterator[Any]:
    for item in items:
        _spend(1)
        yield item


def _format_null(value: Any) -> Any:
    """Render None as `null`. Templates write YAML, in which Python's ``None`` would be a string."""
    return "null" if value is None else value


def _reject_value(value: object) -> None:
    """Fail `tojson`. Formatting an undefined value raises an error with the field's name."""
    raise TypeError(f"{value} cannot be written as JSON")


def create_environment(filters: Mapping[str, Callable[..., Any]]) -> jinja2.Environment:
    """Return a sandbox with the allowed filters and tests, plus `filters`."""
    env = _Environment(
        autoescape=False,
        undefined=jinja2.StrictUndefined,
        finalize=_format_null,
        trim_blocks=True,
        lstrip_blocks=True,
        keep_trailing_newline=True,
    )
    env.filters = {name: env.filters[name] for name in _FILTERS}
    env.tests = {name: test for name, test in env.tests.items() if name in _TESTS}
    env.filters.update(filters)
    env.policies["json.dumps_kwargs"] = {"sort_keys": True, "default": _reject_value}
    env.filters["_metered"] = _count_iterations
    env.filters["_bounded"] = _check_size
    env.globals = {
        "range": _build_bounded_range,
        "dict": dict,
        "namespace": env.globals["namespace"],
    }
    return env


def _build_bounded_range(*bounds: int) -> range:
    result = range(*bounds)
    if len(result) > MAX_ITEMS:
        raise _SandboxLimitError(f"a range has more than {MAX_ITEMS} entries")
    return result


def compile_template(env: jinja2.Environment, source: str, file: str) -> jinja2.Template:
    """Compile a template with resource limits. Raises ProviderTemplateError."""
    if len(source) > MAX_TEXT:
        raise ProviderTemplateError(f"{file}: the template has more than {MAX_TEXT} characters")
    try:
        tree = env.parse(source, filename=file)
        code = env.compile(_instrument(tree), filename=file)
        return jinja2.Template.from_code(env, code, dict(env.globals))
    except (jinja2.TemplateError, RecursionError, MemoryError) as error:
        raise ProviderTemplateError(_format_error(error, file)) from None


def _instrument(tree: nodes.Template) -> nodes.Template:
    forbidden = (nodes.Include, nodes.Import, nodes.FromImport, nodes.Extends, nodes.AssignBlock)
    for node in tree.find_all(forbidden):
        raise jinja2.TemplateSyntaxError(
            f"{type(node).__name__.lower()} is not available here", node.lineno
        )
    for loop in list(tree.find_all(nodes.For)):
        loop.iter = _wrap_in_filter(loop.iter, "_metered")
    _wrap_concats(tree)
    return tree


def _wrap_concats(node: nodes.Node) -> None:
    for name, value in node.iter_fields():
        if isinstance(value, nodes.Concat):
            setattr(node, name, _wrap_in_filter(value, "_bounded"))
        elif isinstance(value, list):
            value[:] = [
                _wrap_in_filter(item, "_bounded") if isinstance(item, nodes.Concat) else item
                for item in value
            ]
    for child in node.iter_child_nodes():
        if isinstance(child, nodes.Filter) and child.name == "_bounded" and child.node is not None:
            for grandchild in child.node.iter_child_nodes():
                _wrap_concats(grandchild)
        else:
            _wrap_concats(child)


def _wrap_in_filter(node: nodes.Node, name: str) -> nodes.Filter:
    assert isinstance(node, nodes.Expr)
    return nodes.Filter(node, name, [], [], None, None, lineno=node.lineno)


def render(template: jinja2.Template, file: str, values: Mapping[str, Any]) -> str:
    """Render a template within the sandbox limits. Raises ProviderTemplateError."""
    token = _STEPS.set([MAX_STEPS])
    try:
        parts: list[str] = []
        size = 0
        for part in template.generate(**values):
            size += len(part)
            if size > MAX_TEXT:
                raise _SandboxLimitError(f"the output has more than {MAX_TEXT} characters")
            parts.append(part)
        return "".join(parts)
    except (jinja2.TemplateError, *_DATA_ERRORS) as error:
        raise ProviderTemplateError(_format_error(error, file)) from None
    finally:
        _STEPS.reset(token)


def _format_error(error: BaseException, file: str) -> str:
    # Only a syntax error has a line. For the others, Jinja2 adds the template to the traceback.
    frames = traceback.walk_tb(error.__traceback__)
    lines = [line for frame, line in frames if frame.f_code.co_filename == file]
    line = lines[-1] if lines else getattr(error, "lineno", None)
    location = f"{file}:{line}" if line else file
    text = getattr(error, "message", None) or str(error) or type(error).__name__
    return f"{location}: {str(text).splitlines()[0]}"
