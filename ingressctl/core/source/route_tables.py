"""Give the checks the same route tables that `explain` evaluates."""

from ingressctl.core.provider import list_route_kinds
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Table


def load(name: str, context: CheckContext) -> Table:
    """Return a provider's table, parsing its objects once for all checks."""
    if name not in context.tables:
        context.tables[name] = read(name, context.reader)
    return context.tables[name]


def read(name: str, reader: Reader) -> Table:
    """Parse a provider's objects into its table."""
    provider = reader.providers[name]
    objects = [obj for kind in list_route_kinds(provider) for obj in reader.snapshot.list(kind)]
    return provider.read(objects, reads=reader)
