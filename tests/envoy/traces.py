"""Read where the traces of `explain` end."""

from collections.abc import Iterator
from datetime import UTC, datetime

from ingressctl.core.table import NoRoute
from ingressctl.plan.explain.model import Attempt, Branch

NOW = datetime(2026, 1, 2, tzinfo=UTC)


def ends(attempt: Attempt) -> Iterator[tuple[Branch, str] | None]:
    """Every backend that may get the request, with its path; None for a 404."""
    answer = attempt.answer
    if isinstance(answer, NoRoute):
        yield None
        return
    for branch in attempt.branches:
        if branch.then is not None:
            yield from ends(branch.then)
        elif branch.share:
            yield branch, answer.path
