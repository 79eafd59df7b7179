"""Name a function in a registry without importing its module (see `cli.deferred_imports`)."""

from __future__ import annotations

from collections.abc import Callable
from typing import ParamSpec, TypeVar

_Parameters = ParamSpec("_Parameters")
_Result = TypeVar("_Result")


def defer(find: Callable[[], Callable[_Parameters, _Result]]) -> Callable[_Parameters, _Result]:
    """Return a function that is looked up when it is called: ``defer(lambda: module.function)``."""

    def call(*args: _Parameters.args, **kwargs: _Parameters.kwargs) -> _Result:
        return find()(*args, **kwargs)

    return call
