"""Explain why a comparison could not be made, or why its result may mislead."""

from collections.abc import Iterator
from http import HTTPStatus

from ingressctl.api.comparison.requests import Request
from ingressctl.api.comparison.verdict import Cause, Result
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.cli.canary.compare.flags import CompareFlags
from ingressctl.cli.canary.compare.report import Report
from ingressctl.cli.canary.compare.sides import Side
from ingressctl.cli.exit_status import Problem
from ingressctl.cluster.rollouts.comparison.replay import CANARY
from ingressctl.cluster.rollouts.comparison.sender import Endpoint
from ingressctl.core import naming
from ingressctl.core.routing import service_protocols
from ingressctl.plan.describe.inspector import Description

_REMEDIES = {
    Cause.CREDENTIALS: "pass a valid key, as in -H 'Authorization: Bearer KEY'",
    Cause.PATH: "check the model's name and protocol, or pass the path with --path",
    Cause.REDIRECT: "compare follows no redirect; pass --gateway https://HOST:PORT, or --path",
    Cause.BODY: "check that the bodies fit the model's protocol, or pass another path with --path",
    Cause.UNAVAILABLE: "check that the stable version is ready, or send less with --rate",
    Cause.UNREACHABLE: "pass the gateway's URL with --gateway and its CA with --cacert, "
    "or raise --response-timeout",
}
_ALLOW_API_SERVER = (
    "let the API server connect to the pods, which a firewall, a NetworkPolicy or a mesh's mutual "
    "TLS may prevent; or give the versions tags, and pass the gateway's address to --gateway"
)


def bypasses_transformer(state: Description, side: Side) -> bool:
    """Return whether the requests go to a predictor that clients reach through a transformer."""
    return side.receiver == "predictor" and bool(state.obj["spec"].get("transformer"))


def explain_setup(
    report: Report, state: Description, endpoint: Endpoint, first: Request, *, expects_up: bool
) -> Problem | None:
    """Return the likely mistake if the stable version answered no request."""
    cause, side = report.verdict.cause, report.sides[0]
    if cause is None or report.verdict.side == CANARY:
        return None
    stable, canary = report.tally.sides
    remedy = _REMEDIES[cause]
    if cause is Cause.UNREACHABLE:
        if expects_up:
            remedy = "start `ingressctl up`, or pass its port as in --gateway 127.0.0.1:8081"
        elif side.route.proxy_path:
            remedy = _ALLOW_API_SERVER
        who = f"{side.tag} does not respond" if canary.has_responded else "neither version responds"
        return Problem(f"{who} at {endpoint.origin}: {stable.last_failure}", remedy)
    if cause is Cause.CREDENTIALS and side.route.proxy_path:
        remedy = (
            "the API server passes no Authorization header on to pods; send the key in another "
            "header, or give the versions tags and pass --gateway"
        )
    elif cause in (Cause.BODY, Cause.UNAVAILABLE) and _has_only_http2_ports(state, side):
        remedy = "its only port is for gRPC, and compare sends JSON; expose a REST port"
    elif cause is Cause.BODY and bypasses_transformer(state, side):
        remedy = (
            "the requests bypass the transformer, so pass the bodies that it sends to the "
            "predictor, such as those that the predictor's logger records"
        )
    ((status, _),) = stable.statuses.most_common(1)
    return Problem(f"{side.tag} rejects POST {endpoint.get_path(first)} (status {status})", remedy)


def _has_only_http2_ports(state: Description, side: Side) -> bool:
    component = get_mapping(state.obj, "spec", side.component) or get_mapping(
        state.obj, "spec", "template", "spec"
    )
    containers = (*component.values(), *list_items(component, "containers"))
    ports = [port for container in containers for port in list_items(container, "ports")]
    return bool(ports) and all(map(service_protocols.is_h2, ports))


def list_warnings(report: Report, flags: CompareFlags) -> Iterator[str]:
    """Yield what the user should know before acting on the result."""
    tally, stable = report.tally, report.sides[0]
    for field in tally.list_unmatched(report.criteria):
        flag = "--ignore-field" if field in report.criteria.ignored_fields else "--tolerance"
        yield f"{flag} {field} matched nothing in the responses"
    if tally.noise and tally.noise.agreeing < tally.noise.sampled:
        yield (
            f"{stable.tag} answers the same request differently each time, so differences may not "
            "come from the canary; set temperature 0 and a seed in the requests, or use "
            "--tolerance, --ignore-field or --status-only"
        )
    if report.verdict.side == CANARY:
        yield (
            f"{report.sides[CANARY].tag} was not judged; if it is still starting, try again or "
            "raise --response-timeout, and otherwise run ingressctl check"
        )
    is_inconclusive = report.verdict.result is Result.INCONCLUSIVE
    if is_inconclusive and 0 < tally.sides[0].successes < tally.compared:
        yield f"remove the requests that {stable.tag} fails, or allow for them with --min-agreement"
    for side, totals in zip(report.sides, tally.sides, strict=True):
        is_local = side.route.is_local or naming.is_service_host(side.route.host)
        if flags.gateway and is_local and set(totals.statuses) == {HTTPStatus.NOT_FOUND}:
            yield (
                f"{side.tag} is cluster-local ({side.route.host}), so a public gateway answers "
                "404; omit --gateway, or pass the cluster-local gateway to it"
            )
