"""Validate a KIngress. Its CRD accepts specs that no gateway can serve, such as a rule without
`http`, and Knative's webhook may not be installed."""

import re
from collections.abc import Iterable, Iterator

from ingressctl.api import dns
from ingressctl.api.knative.ingresses import KIngress, Path, Rule, Split, Tls
from ingressctl.api.limits import Violation
from ingressctl.api.traffic import FULL_PERCENT

_HEADER_NAME = re.compile(r"[-!#$%&'*+.^_`|~0-9A-Za-z]+")
_CONTROL_CHARACTER = re.compile(r"[\x00-\x08\x0a-\x1f\x7f]")
_PATH = re.compile(r"(/[^\x00-\x20\x7f?#]*)?")
_PORT = re.compile(r":\d{1,5}$")
_MAX_PORT = 65535


def validate(ingress: KIngress) -> Iterator[Violation]:
    """Yield every violation, in the order of the spec."""
    if not ingress.rules:
        yield Violation("spec.rules", "at least one rule is required")
    for index, rule in enumerate(ingress.rules):
        yield from _validate_rule(rule, f"spec.rules[{index}]", ingress.namespace)
    for index, entry in enumerate(ingress.tls):
        yield from _validate_tls(entry, f"spec.tls[{index}]")


def _validate_rule(rule: Rule, field: str, namespace: str) -> Iterator[Violation]:
    yield from _validate_hosts(rule.hosts, f"{field}.hosts")
    if rule.http is None:
        yield Violation(f"{field}.http", "is required; add http.paths or remove the rule")
    elif not rule.paths:
        yield Violation(f"{field}.http.paths", "at least one path is required")
    for index, path in enumerate(rule.paths):
        yield from _validate_path(path, f"{field}.http.paths[{index}]", namespace)


def _validate_hosts(hosts: Iterable[str], field: str) -> Iterator[Violation]:
    for index, host in enumerate(hosts):
        if host != "*" and (problem := dns.subdomain_fault(host.lower().removeprefix("*."))):
            yield Violation(f"{field}[{index}]", f"is not a valid host: {problem}")


def _validate_path(path: Path, field: str, namespace: str) -> Iterator[Violation]:
    if not _PATH.fullmatch(path.path):
        yield Violation(f"{field}.path", "must start with / and have no spaces, query or fragment")
    rewrite = _PORT.sub("", path.rewrite_host).lower().removesuffix(".")
    if path.rewrite_host and (problem := dns.subdomain_fault(rewrite)):
        yield Violation(f"{field}.rewriteHost", f"is not a valid host: {problem}")
    matches = ((name, match.exact) for name, match in path.headers.items())
    yield from _validate_headers(matches, f"{field}.headers")
    yield from _validate_headers(path.append_headers.items(), f"{field}.appendHeaders")
    for index, split in enumerate(path.splits):
        yield from _validate_split(split, f"{field}.splits[{index}]", namespace)
    total = sum(split.percent for split in path.splits)
    if not path.splits:
        yield Violation(f"{field}.splits", "at least one split is required")
    elif total != FULL_PERCENT:
        yield Violation(f"{field}.splits", f"percentages add up to {total}; the total must be 100")


def _validate_split(split: Split, field: str, namespace: str) -> Iterator[Violation]:
    if not split.service_name:
        yield Violation(f"{field}.serviceName", "is required")
    elif problem := dns.subdomain_fault(split.service_name.lower()):
        yield Violation(f"{field}.serviceName", f"is not a valid name: {problem}")
    if split.service_namespace != namespace:
        yield Violation(
            f"{field}.serviceNamespace", f"must be {namespace}, the namespace of the KIngress"
        )
    port = split.service_port
    if not port or (isinstance(port, int) and not 0 < port <= _MAX_PORT):
        yield Violation(f"{field}.servicePort", "must be a port name or a number from 1 to 65535")
    if not 0 <= split.percent <= FULL_PERCENT:
        yield Violation(f"{field}.percent", "must be between 0 and 100")
    yield from _validate_headers(split.append_headers.items(), f"{field}.appendHeaders")


def _validate_headers(headers: Iterable[tuple[str, str]], field: str) -> Iterator[Violation]:
    for name, value in headers:
        if not _HEADER_NAME.fullmatch(name):
            yield Violation(field, f"{name!r} is not a valid header name")
        elif _CONTROL_CHARACTER.search(value):
            yield Violation(field, f"the value of {name} contains a control character")


def _validate_tls(entry: Tls, field: str) -> Iterator[Violation]:
    yield from _validate_hosts(entry.hosts, f"{field}.hosts")
    if not entry.secret_name:
        yield Violation(f"{field}.secretName", "is required")
    if not entry.secret_namespace:
        yield Violation(f"{field}.secretNamespace", "is required")
