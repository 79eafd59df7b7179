"""Give the checks the same route tables that `explain` evaluates."""

from __future__ import annotations

from ingressctl.core.kinds import HTTP_ROUTE
from ingressctl.core.source.checks import CheckContext
from ingressctl.core.table import Table

_GRPC_ROUTE = (HTTP_ROUTE[0], "GRPCRoute")


def load(name: str, context: CheckContext) -> Table:
    """Return a provider's table, parsing its objects once for all checks."""
    if name not in context.tables:
        provider = context.reads.providers[name]
        kinds = (*provider.kinds, _GRPC_ROUTE) if HTTP_ROUTE in provider.kinds else provider.kinds
        objects = [obj for kind in kinds for obj in context.world.list(kind)]
        context.tables[name] = provider.read(objects, reads=context.reads)
    return context.tables[name]
