"""Report the user-written routes that their provider cannot read completely."""

from collections.abc import Iterator

from ingressctl.core.results.outcome import Finding
from ingressctl.core.source import route_tables
from ingressctl.core.source.checks import CheckContext


def check(context: CheckContext) -> Iterator[Finding]:
    """Report each such object once."""
    for name, provider in context.reader.providers.items():
        refs = (ref for kind in provider.kinds for ref, _ in context.list_objects(kind))
        if any(ref.group and ref not in context.owners for ref in refs):
            yield from (item.to_finding() for item in route_tables.load(name, context).unknown)
