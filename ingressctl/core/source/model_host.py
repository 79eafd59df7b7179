"""The hook through which a source adds its objects to the model host."""

from collections.abc import Callable

from ingressctl.api.refs import Raw
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value

Routes = tuple[Route, ...]


class Joined(Value, frozen=True):
    """An object's routes, the model names that they publish, and why others are missing."""

    routes: Routes
    names: tuple[str, ...] = ()
    findings: tuple[Finding, ...] = ()


Join = Callable[[Raw, Routes, Reader], Joined]
