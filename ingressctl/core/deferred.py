"""Refer to a module's functions now, and import the module when one of them is called.

Importing takes most of a short command's CPU time and of a controller's memory, and few inputs or
clusters use every feature.

Pair each deferred module with an import that mypy and import-linter check. A test compares the two:

    if TYPE_CHECKING:
        from ingressctl.sources.knative.route import reconcile
    else:
        reconcile = DeferredModule("ingressctl.sources.knative.route.reconcile")
"""

import pkgutil
import threading
from collections.abc import Callable
from functools import cache

_IMPORTING = threading.RLock()
"""The controller and its webhooks run in two threads, whose imports could wait for each other."""


class DeferredModule:
    """A stand-in for a module. Use its attributes only to call them, not as types or constants."""

    def __init__(self, name: str) -> None:
        self._name = name

    def __getattr__(self, function: str) -> Callable[..., object]:
        """Return a function that imports the real one and calls it."""
        if function.startswith("_"):  # `inspect` and `copy` probe for such attributes
            raise AttributeError(function)
        name = f"{self._name}:{function}"

        def call(*args: object, **kwargs: object) -> object:
            return _load(name)(*args, **kwargs)

        return call


@cache
def _load(name: str) -> Callable[..., object]:
    with _IMPORTING:
        function: Callable[..., object] = pkgutil.resolve_name(name)
        return function
