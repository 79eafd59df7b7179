"""Compare what the probes observed with what was expected, and with each other.

A private host is closed if the gateway has no route for it, answers 403, refuses it like any
unknown host, or does not accept the connection. A default backend counts as closed if it returns a
web page, has another application's route, or does not answer as the service's known server would.
Otherwise it may be the model itself, and fails. Closed counts only if a public host is served at
the same address. If the command names one service, up to three others are asked to show that.
"""

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from http import HTTPStatus
from typing import Literal, NamedTuple

from ingressctl.api.formats.mappings import group_by
from ingressctl.api.refs import Ref
from ingressctl.core import findings
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.finding_codes import codes
from ingressctl.plan.probe import addresses, samples
from ingressctl.plan.probe.addresses import Address
from ingressctl.plan.probe.causes import Causes
from ingressctl.plan.probe.observations import Observation, Outcome
from ingressctl.plan.probe.probes import Plan, Probe
from ingressctl.plan.probe.urls import Url

_NOT_CHECKED = (codes.GATEWAY_NOT_CHECKED, codes.URL_NOT_CHECKED)
_ROUTED = (Outcome.ANSWERED, Outcome.REFUSED, Outcome.REDIRECTED)
_MAX_LISTED = 4
_PUBLISH_HTTPS = "publish it with https, by ingress.urlScheme or Knative's default-external-scheme"


class Result(NamedTuple):
    """A probe, its observation, and what is wrong with it."""

    probe: Probe
    observed: Observation
    findings: tuple[Finding, ...] = ()

    @property
    def verdict(self) -> Literal["ok", "warning", "failed", "not checked"]:
        """The worst level of the findings, as one word."""
        levels = {
            findings.get_level(item) for item in self.findings if item.code not in _NOT_CHECKED
        }
        if levels:
            return "failed" if "error" in levels else "warning"
        return "not checked" if self.findings else "ok"


def judge(
    plan: Plan, observed: Sequence[Observation], causes: Causes, reader: Reader
) -> list[Result]:
    """Return a result for each probe that was sent, or that should have been."""
    pairs = list(map(Result, plan.probes, observed, strict=False))
    by_address = group_by(pairs, lambda pair: pair.probe.address)
    judges = {
        address: _AddressJudge(address, own, causes, reader) for address, own in by_address.items()
    }
    pairs = [pair for pair in pairs if not pair.probe.is_witness]
    differences = _find_differences(
        (pair for pair in pairs if judges[pair.probe.address].is_reachable),
        plan.moving,
    )
    results = []
    for probe, observation, _ in pairs:
        is_needed = probe.is_required or (probe.scheme == "http" and not probe.address.host)
        if probe.origin or is_needed:
            found = (*judges[probe.address].check(probe, observation), *differences.get(probe, ()))
            results.append(Result(probe, observation, found))
    return results


def list_findings(results: Iterable[Result]) -> list[Finding]:
    """Return one finding of each kind for a service and address. The table has its other URLs."""
    first: dict[object, Finding] = {}
    for result in results:
        for finding in result.findings:
            key = (finding.code, finding.refs, result.probe.address)
            first.setdefault(finding if finding.code in _NOT_CHECKED else key, finding)
    return list(dict.fromkeys(first.values()))


def check_dns(plan: Plan, resolved: Mapping[str, frozenset[str]]) -> Iterator[Finding]:
    """Report the hosts that lead to none of their gateways. `resolved` covers addresses too."""
    by_host: dict[str, list[Probe]] = {}
    for probe in plan.probes:
        if probe.is_required and not probe.is_witness:
            by_host.setdefault(probe.url.host, []).append(probe)
    for host, probes in by_host.items():
        service = probes[0].url.service
        gateways = {gateway for probe in probes for gateway in probe.address.gateways}
        candidates = addresses.select(plan.discovered, service)
        known = [item for item in candidates if not gateways.isdisjoint(item.gateways)]
        targets = {item.host for item in (*known, *(probe.address for probe in probes))} - {""}
        if any(resolved[host] & {name, *resolved[name]} for name in targets):
            continue
        if any(item.service and not item.host for item in known) or not targets:
            reason = "its gateway has no external address to compare DNS records with"
            yield _skip(probes[0], reason, "pass the load balancer's address with --gateway")
            continue
        found = ", ".join(sorted(resolved[host])[:_MAX_LISTED])
        yield Finding.of(
            codes.DNS_LEADS_ELSEWHERE,
            service,
            host=host,
            observed=f"resolves to {found}" if found else "does not resolve",
            addresses=", ".join(sorted(targets)),
        )


def report_unreachable(address: Address, reason: str, reader: Reader) -> Finding:
    """Return the finding for a gateway that no request can reach."""
    remedy = addresses.suggest_port_forward(address, reader)
    return Finding.of(
        codes.GATEWAY_NOT_CHECKED,
        *filter(None, [address.service]),
        address=address.title,
        reason=reason if address.host else "it has no external address",
        remedy=f"check the value of --gateway, or {remedy}" if address.ports else remedy,
    )


class _AddressJudge:
    """Judges the probes of one address."""

    def __init__(
        self, address: Address, pairs: Sequence[Result], causes: Causes, reader: Reader
    ) -> None:
        self._address, self._causes = address, causes
        self.is_reachable = any(
            item.status or item.certificate_error or item.needs_certificate for _, item, _ in pairs
        )
        sent = (str(item) for probe, item, _ in pairs if probe.origin)
        self._unreachable = report_unreachable(address, next(sent, "no request was sent"), reader)
        self._serves_public_host = any(
            probe.expected.is_served and item.outcome in _ROUTED and not item.is_generic
            for probe, item, _ in pairs
        )

    def check(self, probe: Probe, observed: Observation) -> Iterator[Finding]:
        """Yield what is wrong with one response."""
        if self._address.host and not probe.origin:
            reason = f"--gateway gives no address for {probe.scheme.upper()}"
            remedy = f"add --gateway {probe.scheme}://HOST:PORT"
            yield self._unreachable.with_args(reason=reason, remedy=remedy)
        elif not self.is_reachable:
            yield self._unreachable
        elif observed.outcome is Outcome.THROTTLED:
            yield _skip(probe, "the response is 429", "try later, or with a lower --rate")
        elif probe.expected.is_served:
            yield from self._check_served(probe, observed)
        else:
            yield from self._check_closed(probe, observed)
        if failure := observed.intermittent_failure:
            yield _report(codes.REQUESTS_FAIL_INTERMITTENTLY, probe, observed, failure=failure)

    def _check_served(self, probe: Probe, observed: Observation) -> Iterator[Finding]:
        expected, outcome = probe.expected, observed.outcome
        if probe.is_required and (reason := observed.certificate_error):
            yield _report(codes.CERTIFICATE_NOT_TRUSTED, probe, observed, reason=reason)
        if outcome is Outcome.ANSWERED:
            yield from self._check_answer(probe, observed)
        elif not probe.is_required or _is_expected_redirect(probe, observed):
            return
        elif outcome is Outcome.REFUSED:
            if not (expected.guard or self._causes.explains_refusal(probe)):
                cause = self._causes.suggest_guard(probe)
                yield _report(codes.UNEXPLAINED_REFUSAL, probe, observed, cause=cause)
            elif observed.is_generic and not self._serves_public_host:
                reason = f"{self._address} refuses any host, so its routes cannot be seen"
                yield _skip(probe, reason, "pass credentials to explain --send")
        elif outcome is Outcome.SERVER_ERROR and probe.url.is_grpc:
            yield _skip(probe, "a gRPC server may fail a GET", "call it with a gRPC client")
        else:
            is_upgrade = probe.scheme == "http" and _is_upgrade(probe, observed)
            cause = _PUBLISH_HTTPS if is_upgrade else self._causes.explain_failure(probe, observed)
            yield _report(codes.URL_DOES_NOT_ANSWER, probe, observed, cause=cause)

    def _check_answer(self, probe: Probe, observed: Observation) -> Iterator[Finding]:
        expected = probe.expected
        if expected.guard and expected.server and observed.is_page:
            reason = f"{probe.text} answers with a web page, which may be a login form"
            yield _skip(probe, reason, "pass credentials to explain --send")
        elif expected.guard:
            yield self._report_admission(probe, observed)
        elif expected.redirects:
            yield _report(codes.RESPONSE_CONTRADICTS_ROUTES, probe, observed, expected=expected)
        elif observed.mismatch and probe.is_required:
            cause = self._causes.explain_mismatch(probe, observed)
            yield _report(codes.MODEL_NOT_CONFIRMED, probe, observed, cause=cause)
        elif samples.has_wrong_split(probe, observed):
            yield _report_split(probe, observed)

    def _check_closed(self, probe: Probe, observed: Observation) -> Iterator[Finding]:
        url = probe.url
        if observed.outcome is Outcome.TIMEOUT:
            yield _skip(probe, f"{probe.text} got {observed}", "raise --response-timeout")
        elif _is_closed(probe, observed):
            if url.is_private and not self._serves_public_host:
                reason = f"no public host answers at {self._address}, so closed hosts prove nothing"
                yield _skip(probe, reason, "probe again while a public service answers there")
        elif url.is_private:
            cause = self._causes.explain_exposure(probe)
            yield _report(codes.PRIVATE_HOST_ANSWERS, probe, observed, cause=cause)
        elif probe.expected.guard and observed.outcome is Outcome.ANSWERED:
            yield self._report_admission(probe, observed)
        else:
            yield _report(codes.RESPONSE_CONTRADICTS_ROUTES, probe, observed, expected="no route")

    def _report_admission(self, probe: Probe, observed: Observation) -> Finding:
        guard = probe.expected.guard
        if not probe.expected.needs_credentials:
            return _report(codes.RESTRICTED_HOST_ADMITS, probe, observed, guard=guard)
        cause = self._causes.explain_exposure(probe)
        return _report(codes.PROTECTED_HOST_ADMITS, probe, observed, guard=guard, cause=cause)


def _skip(probe: Probe, reason: str, remedy: str) -> Finding:
    return Finding.of(codes.URL_NOT_CHECKED, probe.url.service, reason=reason, remedy=remedy)


def _is_closed(probe: Probe, observed: Observation) -> bool:
    """Return whether a response shows that the gateway does not expose a host.

    A server error or a request for a password shows that it does route the host.
    """
    match observed.outcome:
        case Outcome.NO_ROUTE | Outcome.NO_RESPONSE:
            return True
        case Outcome.REFUSED:
            is_for_any_host = observed.is_generic or observed.needs_certificate
            return is_for_any_host or observed.status == HTTPStatus.FORBIDDEN
        case Outcome.REDIRECTED:  # the probe over HTTPS shows where an upgrade leads
            return observed.is_generic or _is_upgrade(probe, observed)
    # The default backend may be the model itself, but a stock server answers no arbitrary path.
    expected = probe.expected
    is_other_application = expected.has_catch_all or observed.is_page or bool(probe.url.server)
    return observed.is_generic and is_other_application and not expected.is_exposed


def _is_upgrade(probe: Probe, observed: Observation) -> bool:
    return observed.detail.startswith((f"https://{probe.url.host}/", f"https://{probe.url.host}:"))


def _is_expected_redirect(probe: Probe, observed: Observation) -> bool:
    """Return whether a response is the expected redirect, and not a loop.

    A gateway behind a load balancer that terminates TLS may redirect a URL to itself.
    """
    request = probe.request
    is_loop = observed.detail == f"{request.scheme}://{request.host}{request.path}"
    return probe.expected.redirects and bool(observed.status and observed.detail) and not is_loop


def _report(code: str, probe: Probe, observed: Observation, **args: object) -> Finding:
    texts = {name: str(value) for name, value in args.items()}
    url = probe.full_text if probe.is_inference_path else probe.text + probe.header_text
    finding = Finding.of(code, probe.url.service, url=url, address=str(probe.address))
    return finding.with_args(observed=str(observed), **texts)


def _report_split(probe: Probe, observed: Observation) -> Finding:
    shares = ", ".join(f"{100 * share:.3g}% {name}" for name, share in probe.expected.variants)
    counts = [f"{count} from {name}" for name, count in observed.variant_counts[:_MAX_LISTED]]
    total = sum(count for _, count in observed.variant_counts)
    finding = _report(codes.TRAFFIC_SPLIT_DIFFERS, probe, observed, expected=shares, total=total)
    return finding.with_args(observed=", ".join(counts))


def _find_differences(
    pairs: Iterable[Result], moving: Container[Ref]
) -> dict[Probe, tuple[Finding]]:
    """Compare the addresses that should serve the same URL."""
    groups: dict[tuple[Url, str], list[Result]] = {}
    for pair in pairs:
        probe = pair.probe
        is_moving = probe.url.service in moving and not probe.url.is_private
        is_for_clients = probe.expected.is_served or is_moving
        if is_for_clients and pair.observed.outcome not in (Outcome.NOT_SENT, Outcome.THROTTLED):
            groups.setdefault((probe.url, probe.scheme), []).append(pair)
    found: dict[Probe, tuple[Finding]] = {}
    for (url, _), group in groups.items():
        examples = {_summarize(pair.observed): pair for pair in group}
        if len(examples) > 1 and not _is_refused_either_way(group, groups.get((url, "https"), ())):
            text = "; ".join(f"at {probe.address}, {item}" for probe, item, _ in examples.values())
            finding = Finding.of(
                codes.ADDRESSES_DIFFER, url.service, url=group[0].probe.text, observed=text
            )
            found |= {pair.probe: (finding,) for pair in group}
    return found


def _is_refused_either_way(plain: Sequence[Result], secure: Sequence[Result]) -> bool:
    """Return whether HTTPS is refused, and HTTP is either refused or redirected to HTTPS.

    Products differ in whether they refuse a client before or after the redirect to HTTPS.
    """
    is_refused = {observed.outcome for _, observed, _ in secure} == {Outcome.REFUSED}
    return is_refused and all(
        observed.outcome is Outcome.REFUSED or _is_upgrade(probe, observed)
        for probe, observed, _ in plain
    )


def _summarize(observed: Observation) -> tuple[Outcome, str] | None:
    """Return what a client notices. Products differ in their status codes and in how they fail."""
    if observed.certificate_error or observed.outcome not in _ROUTED:
        return None
    return observed.outcome, observed.detail if observed.outcome is Outcome.REDIRECTED else ""
