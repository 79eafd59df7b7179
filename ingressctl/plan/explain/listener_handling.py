"""Match a request as a gateway does, after its listener has normalized or rejected it."""

from collections.abc import Callable
from http import HTTPStatus

from ingressctl.api.records import replace
from ingressctl.core.table import Hop, NoRoute, Request, Table, TableRule, normalize_path

Evaluate = Callable[[Table, Request], Hop | NoRoute]
"""`Table.match`, or an equivalent that does not explain the rules that lose."""


def match(table: Table, request: Request, evaluate: Evaluate = Table.match) -> Hop | NoRoute:
    """Return the listener's own response, or else the result of the table."""
    if not table.has_normalization:
        return evaluate(table, request)
    pattern, host = next(table.candidates(request), ("", None))
    if host is None or (settings := host.normalization) is None:
        return evaluate(table, request)
    path = settings.rewrite_path(request.path)
    status, reason = settings.find_rejection(request.path, request.headers)
    if not status:
        headers = settings.filter_headers(request.headers)
        return evaluate(table, replace(request, path=path, headers=headers))
    bare, mark, query = path.partition("?")
    is_redirect = status == HTTPStatus.TEMPORARY_REDIRECT
    location = normalize_path(bare) + mark + query if is_redirect else ""
    rule = TableRule(settings.source, f"({reason})", (), (), direct_status=status)
    return Hop(
        request.entry, rule, pattern, request.host, request.path, request.headers, (), location
    )
