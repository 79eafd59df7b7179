"""Projections: the part of an object, or the fact about it, that a reconcile depends on.

Many services read the same Namespace, Gateway or list of policies. If they read it through a
projection (`Reader.project`), the controller applies that to the old and the new version of a
changed object, and requeues them only if the results differ. The reconcile sees nothing but the
result, so it cannot depend on more.
"""

from collections.abc import Callable
from typing import Any

from ingressctl.api.refs import Raw

type Projection[T] = Callable[[Raw], T | None]
"""A pure function of one object. None means that the object is irrelevant, as if it were absent."""


class Bound[T]:
    """A projection whose function has further arguments, after the object.

    Unlike closures, equal ones compare equal, so a change evaluates them once for all services.
    """

    __slots__ = ("_arguments", "_function", "_hash")

    def __init__(self, function: Callable[..., T | None], *arguments: Any) -> None:
        self._function, self._arguments = function, arguments
        self._hash = hash((function, repr(arguments)))  # the arguments may contain mappings

    def __call__(self, obj: Raw) -> T | None:
        """Return the projection of an object."""
        return self._function(obj, *self._arguments)

    def __hash__(self) -> int:
        return self._hash

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Bound):
            return NotImplemented
        return self._function is other._function and self._arguments == other._arguments
