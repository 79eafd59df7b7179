"""Generate the table of the releases that the tests run."""

from e2e.bed.components import CURRENT, OLDEST
from ingressctl.plan.doc_tables import format_table


def format_versions() -> str:
    """Return a row for each component that has a title."""
    rows = [
        (current.title, current.release_name, "" if oldest == current else oldest.release_name)
        for current, oldest in zip(CURRENT.values(), OLDEST.values(), strict=True)
        if current.title
    ]
    return format_table(("System", "Tested", "Oldest tested"), rows)
