"""The budget that all Go templates of one object share."""

from typing import Any

MAX_STEPS = 100_000
"""A step is about a microsecond of work."""


class BudgetExceededError(ValueError):
    """The templates of an object need more work than `MAX_STEPS`."""

    def __init__(self) -> None:
        super().__init__(f"the object's templates need more than {MAX_STEPS:,} steps")


class Budget:
    """Counts steps instead of time, so that every process reaches the same verdict."""

    __slots__ = ("parsed", "remaining")

    def __init__(self) -> None:
        self.remaining = MAX_STEPS
        self.parsed: dict[str, Any] = {}
        """The templates whose parsing is paid for, by source."""

    def spend(self, steps: int) -> None:
        """Subtract steps from the budget before the work is done. Raises BudgetExceededError."""
        self.remaining -= steps
        if self.remaining < 0:
            raise BudgetExceededError
