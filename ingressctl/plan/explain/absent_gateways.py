"""End a trace at a gateway that does not exist.

The route tables assume that an unknown gateway accepts every host, because files rarely have it.
"""

from http import HTTPStatus

from ingressctl.api.records import replace
from ingressctl.api.refs import Ref
from ingressctl.core.routing import missing_gateways
from ingressctl.core.snapshot import Reader
from ingressctl.core.table import Hop, NoRoute
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.model import Attempt, Branch, Explanation


def apply(explanation: Explanation, reader: Reader) -> Explanation:
    """Return the trace that fails where `check` reports a missing gateway."""
    assumed = {
        f"{ref.namespace}/{ref.name}": ref
        for finding in explanation.findings
        for ref in finding.refs[:1]
        if finding.code == codes.GATEWAY_NOT_IN_INPUT
    }
    attempts = tuple(_check_attempt(item, assumed, reader) for item in explanation.attempts)
    if attempts == explanation.attempts:
        return explanation
    checked = replace(explanation, attempts=attempts)
    if all(leaf.status for leaf in checked.leaves):  # the findings concern a path that is not taken
        return replace(checked, findings=(), calls=())
    return checked


def _check_attempt(attempt: Attempt, assumed: dict[str, Ref], reader: Reader) -> Attempt:
    if not isinstance(attempt.answer, Hop):
        return attempt
    gateway, route = assumed.get(attempt.entry), attempt.answer.rule.source
    # A route that Knative has yet to write may bind to a gateway that Knative installs.
    is_judged = reader.exists(route) and not attempt.also
    if gateway and is_judged and missing_gateways.is_missing(gateway, route, reader):
        answer = NoRoute(attempt.entry, HTTPStatus.NOT_FOUND.value, (), attempt.answer.virtual_host)
        error = f"not served: {_describe(gateway, reader)}"
        return Attempt(
            attempt.provider, attempt.entry, attempt.request, answer, connection_error=error
        )
    branches = tuple(_check_branch(branch, assumed, reader) for branch in attempt.branches)
    return replace(attempt, branches=branches)


def _check_branch(branch: Branch, assumed: dict[str, Ref], reader: Reader) -> Branch:
    service = missing_gateways.find_missing_service(branch.split.target, reader)
    if service and not branch.status:
        status = HTTPStatus.SERVICE_UNAVAILABLE.value
        return replace(branch, status=status, reason=_describe(service, reader), then=None)
    return replace(branch, then=branch.then and _check_attempt(branch.then, assumed, reader))


def _describe(ref: Ref, reader: Reader) -> str:
    missing = f"{ref.kind} {ref.namespace}/{ref.name} does not exist ({codes.GATEWAY_NOT_FOUND})"
    return f"{missing}; {missing_gateways.suggest_fix(ref, reader)}"
