"""A partial schema of Contour's HTTPProxy, for actions and the fields that users influence."""

from collections.abc import Iterator

from ingressctl.api.refs import Raw
from ingressctl.api.schemas.acceptance import kubernetes
from ingressctl.api.schemas.acceptance.schema import (
    ANY,
    Problem,
    integer,
    list_of,
    matching,
    struct,
    text,
)

_ACTIONS = ("services", "requestRedirectPolicy", "directResponsePolicy")


def _check_actions(route: Raw) -> Iterator[Problem]:
    present = [name for name in _ACTIONS if route.get(name, []) != []]
    if not present:
        yield Problem("has no action", f"set one of {', '.join(_ACTIONS)}")
    elif present[1:]:
        remedy = "remove one of them, or split the rule"
        yield Problem(f"has both {present[0]} and {present[1]}", remedy)


_HEADERS = struct(set=list_of(struct("name value", name=text(), value=text())))
_POLICIES = {"requestHeadersPolicy": _HEADERS, "responseHeadersPolicy": _HEADERS}
_DURATION = matching(
    r"(\d*(\.\d*)?(h|m|[uµn]?s))+|infinity|infinite", "duration", "use one such as 30s", 100
)
_ROUTE = struct(
    **_POLICIES,
    directResponsePolicy=ANY,
    requestRedirectPolicy=ANY,
    services=list_of(struct(**_POLICIES, port=kubernetes.PORT, weight=integer(0, 2**63 - 1))),
    timeoutPolicy=struct(idle=_DURATION, response=_DURATION),
).where(_check_actions)
HTTP_PROXY = kubernetes.build_object(
    struct(routes=list_of(_ROUTE), virtualhost=struct(fqdn=kubernetes.HOSTNAME))
)
