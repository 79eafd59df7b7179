"""Why a route is not ready, in the terms on which the write planner decides."""

from enum import Enum, auto


class GatewayWait(Enum):
    """An action that a route awaits from its gateway. A rejected route awaits none of these."""

    FIRST_REPORT = auto()
    """Write a status, which every new route lacks."""
    CURRENT_REPORT = auto()
    """Observe the route's latest generation. The previous one still serves."""
    LISTENER = auto()
    """Get a listener for the route's host."""
