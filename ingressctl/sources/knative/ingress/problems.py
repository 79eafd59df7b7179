"""The reasons why a KIngress is not served as written."""

from collections.abc import Iterator

from ingressctl.api.formats.network import certificates
from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.refs import Ref
from ingressctl.core.missing_objects import presence
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Reader
from ingressctl.core.values import Value
from ingressctl.extensions.kingress import routes
from ingressctl.finding_codes import codes

INVALID_SPEC = "InvalidSpec"
DOMAIN_CONFLICT = "DomainConflict"


class Problem(Value, frozen=True):
    """The reason and message for a condition, and the finding that `check` reports."""

    reason: str
    message: str
    finding: Finding


def report_invalid(owner: Ref, path: str, text: str) -> Problem:
    """Return the problem for an invalid field."""
    return Problem(
        INVALID_SPEC,
        f"{path}: {text}",
        Finding.of(codes.INVALID_KINGRESS, owner, path=path, text=text),
    )


def report_failure(owner: Ref, reason: str, message: str) -> Problem:
    """Return the problem for a KIngress that its provider cannot translate."""
    return Problem(
        reason, message, Finding.of(codes.KINGRESS_CANNOT_BE_SERVED, owner, text=message)
    )


def find_unresolved_ports(ingress: KIngress, reader: Reader) -> Iterator[Problem]:
    """Yield the named ports that have no number, without which no route can be written."""
    for split in ingress.iter_splits():
        if not routes.resolve_port(split, reader):
            service = routes.get_service_ref(split)
            if reader.exists(service):
                text = f"{service} has no port named {split.service_port}"
                yield report_failure(ingress.owner.ref, "ServicePortNotFound", text)
            else:
                yield _report_missing_service(ingress.owner.ref, service)


def find_missing_services(ingress: KIngress, reader: Reader) -> Iterator[Problem]:
    """Yield the backends that do not exist."""
    for service in dict.fromkeys(map(routes.get_service_ref, ingress.iter_splits())):
        if presence.is_missing(service, reader):
            yield _report_missing_service(ingress.owner.ref, service)


def find_invalid_secrets(ingress: KIngress, reader: Reader) -> Iterator[Problem]:
    """Yield the TLS Secrets that do not exist or have no usable certificate."""
    for ref in dict.fromkeys(entry.secret for entry in ingress.tls):
        secret = reader.get(ref)
        if secret is not None:
            try:
                certificates.parse_secret(secret)
            except certificates.CertificateError as error:
                yield _report_secret(ingress.owner.ref, "SecretInvalid", f"{ref}: {error}")
        elif presence.is_missing(ref, reader):
            yield _report_secret(ingress.owner.ref, "SecretNotFound", f"{ref} does not exist")


def _report_missing_service(owner: Ref, service: Ref) -> Problem:
    finding = Finding.of(codes.KINGRESS_BACKEND_NOT_FOUND, owner, service=str(service))
    return Problem("ServiceNotFound", f"{service} does not exist", finding)


def _report_secret(owner: Ref, reason: str, text: str) -> Problem:
    return Problem(
        reason,
        text,
        Finding.of(codes.UNUSABLE_KINGRESS_CERTIFICATE, owner, path="spec.tls", text=text),
    )
