"""The type of a hint."""

from ingressctl.api.records import Record


class Hint(Record):
    """Why a request fails or goes elsewhere, and what the user can do about it."""

    cause: str
    fix: str

    @property
    def lines(self) -> tuple[str, str]:
        """The hint as `explain` prints it."""
        return self.cause, f"help: {self.fix}"
