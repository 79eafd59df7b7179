"""The protection that an object's backends require of the routes that lead to them."""

from collections.abc import Callable, Iterable

from ingressctl.api.refs import Raw
from ingressctl.core.access import policy
from ingressctl.core.model import Access
from ingressctl.core.results.outcome import Finding
from ingressctl.core.route_format import Backend
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value


class Protection(Value, frozen=True):
    """The policy to enforce, and the reason why no gateway may serve a public route, if any."""

    access: Access | None = None
    obstacle: Finding | None = None


FindProtection = Callable[[Raw, Iterable[Backend], Reader], Protection]
"""Return an object's protection, given the backends of the routes that it retains."""


def find_declared(obj: Raw, _: Iterable[Backend], __: Reader) -> Protection:
    """Return the protection of an object that inherits none from its backends."""
    return Protection(policy.read_declared(obj))
