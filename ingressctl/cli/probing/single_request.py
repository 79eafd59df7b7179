"""Send the request of `explain --send` once, and put its response beside the prediction.

A body is sent as `application/json` unless `-H` sets the type. Nothing is sent if the certificate
fails verification. For an error, the output has the first 300 characters of the body, unless that
is a web page. After a 404, one anonymous `GET` for an unknown host shows whether it is the
gateway's.
"""

from collections.abc import Iterator, Sequence
from http import HTTPStatus
from typing import Any

from yarl import URL

from ingressctl.api.comparison.responses import Response
from ingressctl.api.formats.messages import masking
from ingressctl.api.records import Record, replace
from ingressctl.cli import gateway_flags
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.inputs.command_context import CommandContext
from ingressctl.cli.probing import gateway_state
from ingressctl.cluster import probing
from ingressctl.cluster.rollouts.comparison.sender import Endpoint
from ingressctl.core.results.outcome import Finding
from ingressctl.core.table import Request
from ingressctl.finding_codes import codes
from ingressctl.plan.explain.gateway_selection import DEFAULT_PORTS
from ingressctl.plan.explain.hints import tags
from ingressctl.plan.explain.model import Attempt, Explanation, Leaf, iter_leaves
from ingressctl.plan.probe import addresses, observations, verdicts
from ingressctl.plan.probe.addresses import Address, Gateway, GivenOrigin
from ingressctl.plan.probe.discovery import Discovery
from ingressctl.plan.probe.observations import Observation, Outcome
from ingressctl.plan.probe.probes import KNATIVE_HEADERS
from ingressctl.plan.routing.effective_state import EffectiveState
from ingressctl.plan.traffic import backend_owners
from ingressctl.plan.traffic.routing_state import RoutingState

_FORWARDED, _NO_RESPONSE, _UNKNOWN = "a backend's response", "no response", "unknown"
_MAX_ERROR_LENGTH = 300
_MIN_SECRET_LENGTH = 6


class Exchange(Record):
    """A request's prediction and its real result. `origin` is "" if it was not sent."""

    origin: str
    predicted: str
    observed: Observation
    findings: tuple[Finding, ...]
    error: str
    """The start of the body of an error response."""

    def format_lines(self) -> Iterator[str]:
        """Yield the lines that follow the trace."""
        yield ""
        yield f"sent to:   {self.origin or '<nowhere>'}"
        yield f"predicted: {self.predicted}"
        yield f"observed:  {self.observed}"
        if self.observed.variant:
            yield f"variant:   {self.observed.variant}"
        if self.error:
            yield f"error:     {self.error}"

    def to_json(self) -> dict[str, Any]:
        """Return the value of the key `sent`."""
        return {
            "address": self.origin,
            "predicted": self.predicted,
            "outcome": self.observed.outcome.value,
            "status": self.observed.status or None,
            "observed": str(self.observed),
            "variant": self.observed.variant or None,
            "error": self.error or None,
        }


def send(
    request: Request,
    body: bytes | None,
    explanation: Explanation,
    flags: gateway_flags.GatewayFlags,
    state: EffectiveState,
    context: CommandContext,
) -> Exchange:
    """Send the request as the user gave it, to one address. Raises CommandError."""
    given = flags.parse_origins()
    _, routing, discovery = gateway_state.load(state, context, given)
    address = _choose_address(request, explanation, given, routing, discovery)
    attempts = explanation.attempts
    own = [item for item in attempts if _list_gateways(item) & {*address.gateways}] or attempts
    predictions = _predict(own[0], explanation.findings) if own else ["404"]
    predicted = " or ".join(predictions)

    origin = address.get_origin(request.scheme, request.port or DEFAULT_PORTS[request.scheme])
    if address.host and not origin:
        scheme = request.scheme
        raise CommandError.of(
            f"--gateway gives no address for {scheme.upper()}", f"pass {scheme}://HOST:PORT"
        )
    response = probing.run(_fetch(origin, request, body, flags)) if origin else None
    observed = _observe(origin, request, response, flags) if response else observations.NOT_SENT

    found: tuple[Finding, ...] = ()
    url = f"{request.scheme}://{request.host}{request.bare_path}"
    if response is None or (response.is_unreachable and _NO_RESPONSE not in predictions):
        found = (verdicts.report_unreachable(address, str(observed), routing.reader),)
    elif response.is_untrusted:
        code = codes.CERTIFICATE_NOT_TRUSTED
        found = (Finding.of(code, url=url, address=str(address), reason=response.failure),)
    elif not _agrees(observed, predictions):
        is_failure = observed.outcome in (Outcome.SERVER_ERROR, Outcome.TIMEOUT)
        is_backends = is_failure and _FORWARDED in predictions
        code = codes.BACKEND_FAILS if is_backends else codes.RESPONSE_CONTRADICTS_ROUTES
        finding = Finding.of(code, url=url, address=str(address))
        found = (finding.with_args(expected=predicted, observed=str(observed)),)
    elif observed.variant and own:
        leaves = (leaf for leaf in iter_leaves(own[0]) if leaf.share)
        variants = {tags.find_variant(request, leaf, routing.reader.snapshot) for leaf in leaves}
        if variants.isdisjoint(("", observed.variant)):
            expected = f"the variant {' or '.join(sorted(variants))}"
            finding = Finding.of(codes.RESPONSE_CONTRADICTS_ROUTES, url=url, address=str(address))
            found = (finding.with_args(expected=expected, observed=observed.variant),)
    error = _quote_error(request, response) if response and not observed.is_page else ""
    return Exchange(origin, predicted, observed, found, error)


def _observe(
    origin: str, request: Request, response: Response, flags: gateway_flags.GatewayFlags
) -> Observation:
    """Interpret the response. Only a request for an unknown host shows whose 404 it is."""
    observed = observations.observe(request, response, ())
    if observed.outcome is not Outcome.ANSWERED or observed.status != HTTPStatus.NOT_FOUND:
        return observed
    control = replace(probing.build_control(request), headers=KNATIVE_HEADERS)
    reply = probing.run(_fetch(origin, control, None, flags, verifies=False))
    return observations.observe(request, response, [observations.sign(control, reply)])


def _quote_error(request: Request, response: Response) -> str:
    """Return one printable line, without the header values that a server may repeat."""
    if response.status < HTTPStatus.BAD_REQUEST:
        return ""
    text = response.content.decode(errors="replace")
    for word in " ".join(request.headers.values()).split():
        if len(word) >= _MIN_SECRET_LENGTH:
            text = text.replace(word, "***")
    line = masking.mask_text(" ".join(text.split()))
    return "".join(filter(str.isprintable, line[:_MAX_ERROR_LENGTH]))


def _choose_address(
    request: Request,
    explanation: Explanation,
    given: Sequence[GivenOrigin],
    routing: RoutingState,
    discovery: Discovery,
) -> Address:
    """Return one address, since a request may have an effect. A given one goes first."""
    traced = {gateway for item in explanation.attempts for gateway in _list_gateways(item)}
    # A local gateway may share its pods, but not its port, with a public one.
    public = [gateway for gateway in traced if routing.is_public(gateway.name)]
    discovered = discovery.find(public) if traced else discovery.find_configured()
    gateway_state.check_names(given, discovered)
    candidates = addresses.override(discovered, given, request.scheme)
    for hop in (hop for leaf in explanation.leaves[:1] for hop in leaf.hops[:1]):
        owner = backend_owners.find_root(hop.rule.source, routing.reader)
        candidates = addresses.select(candidates, owner)
    nowhere = Address("", tuple(sorted(traced)))
    return max(candidates, key=lambda item: bool(item.host), default=nowhere)


def _list_gateways(attempt: Attempt) -> set[Gateway]:
    return {Gateway(name, attempt.provider) for name in (attempt.entry, *attempt.also)}


async def _fetch(
    origin: str,
    request: Request,
    body: bytes | None,
    flags: gateway_flags.GatewayFlags,
    *,
    verifies: bool = True,
) -> Response:
    headers = {**({} if body is None else {"content-type": "application/json"}), **request.headers}
    tls = verifies and gateway_flags.load_authorities(flags.cacert)
    endpoint = Endpoint(URL(origin), request.host, {}, headers, tls)
    async with probing.create_sender(flags.parse_seconds()) as sender:
        return await sender.fetch(endpoint, request.method, request.path, body)


def _predict(attempt: Attempt, findings: Sequence[Finding]) -> list[str]:
    """Return the possible responses, of which a traffic split may have several."""
    responses = [_describe(leaf) for leaf in iter_leaves(attempt) if leaf.share]
    # A trace ends at a missing Service as at any other, and only a finding has the status.
    missing = [item for item in findings if item.code == codes.BACKEND_NOT_IN_INPUT]
    if missing and responses == [_FORWARDED]:
        responses = []
    responses += (str(dict(item.args)["status"]) for item in missing)
    return list(dict.fromkeys(responses))


def _describe(leaf: Leaf) -> str:
    if any(attempt.unknown for attempt in leaf.attempts):
        return _UNKNOWN
    if leaf.attempts[0].connection_error:
        return _NO_RESPONSE
    return str(leaf.status) if leaf.status else _FORWARDED


def _agrees(observed: Observation, predictions: Sequence[str]) -> bool:
    if _UNKNOWN in predictions:
        return True
    if observed.outcome is Outcome.ANSWERED and _FORWARDED in predictions:
        return True
    return str(observed.status or _NO_RESPONSE) in predictions
