"""The exit codes, and the error that aborts a command."""

from collections.abc import Iterable

from ingressctl.api.records import Record

OK, CHANGES_OR_FINDINGS, ERROR, NOT_READY = 0, 1, 2, 3
"""The exit codes that all commands share."""


class Problem(Record):
    """An error message and its suggested fix. `where` is ``file:line`` or ""."""

    cause: str
    remedy: str
    where: str = ""


class CommandError(Exception):
    """Aborts a command with exit code 2 and one or more problems to print."""

    def __init__(self, problems: Iterable[Problem]) -> None:
        self.problems = tuple(problems)
        super().__init__("; ".join(problem.cause for problem in self.problems))

    @staticmethod
    def of(cause: str, remedy: str, where: str = "") -> CommandError:
        """Create an error with a single problem."""
        return CommandError([Problem(cause, remedy, where)])
