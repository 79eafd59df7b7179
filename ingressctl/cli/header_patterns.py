"""Parse the patterns of the headers that a graph's router passes on to its steps."""

from typing import TYPE_CHECKING

from ingressctl.cli.exit_status import CommandError

if TYPE_CHECKING:
    from ingressctl.core.compat.differences import Compat


def parse_header_patterns(text: str | None, compat: Compat) -> list[str] | None:
    """Parse the value of PROPAGATE_HEADERS. Raises CommandError."""
    from ingressctl.dataplane.router.messages import propagation

    try:
        return propagation.parse_env_patterns(text, compat)
    except propagation.InvalidPatternListError as error:
        raise CommandError.of(
            f"PROPAGATE_HEADERS is not a JSON list of strings: {error}",
            """use a list such as ["x-tenant", "x-b3-.*"], or comma-separated names""",
        ) from None
