"""Request Knative Certificates for the hosts of a Route or DomainMapping, and report on them."""

from collections.abc import Mapping, Sequence

from ingressctl.api.formats.go import go_values
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core.routing import knative_hosts
from ingressctl.core.status import conditions
from ingressctl.extensions.serving.resources import CERTIFICATE
from ingressctl.sources.knative.common import child_ingress
from ingressctl.sources.knative.common.child_ingress import Tls
from ingressctl.sources.knative.common.reconciliation import (
    NotOwnedError,
    Reconciliation,
    get_annotation,
    get_readiness,
)

PROVISIONED = "CertificateProvisioned"
TYPE_LABEL = "networking.knative.dev/certificate-type"
EXTERNAL, CLUSTER_LOCAL = "external-domain", "cluster-local-domain"
"""The values of `TYPE_LABEL`."""

_CLASS = ("networking.knative.dev/certificate.class", "networking.knative.dev/certificate-class")
_DISABLE_TLS = (
    "networking.knative.dev/disableAutoTLS",
    "networking.knative.dev/disable-auto-tls",
    "networking.knative.dev/disable-external-domain-tls",
)


class Certificate(Record):
    """The state of the Certificate that covers `hosts`."""

    name: str
    secret: str
    hosts: Sequence[str]
    readiness: str
    status: Raw
    is_downgraded: bool
    """Whether the hosts are served over plain HTTP because the Certificate is not ready."""

    @property
    def is_ready(self) -> bool:
        """Whether the Secret holds a certificate for the hosts."""
        return self.readiness == "True"

    @property
    def scheme(self) -> str:
        """The scheme to report in the URLs of public hosts."""
        return "http" if self.is_downgraded else "https"

    @property
    def challenges(self) -> Sequence[Raw]:
        """The HTTP-01 challenges that must be routed for issuance or renewal."""
        is_renewing = conditions.get_status(self.status, "Renewing") == "True"
        pending = self.status.get("http01Challenges") or ()
        return pending if is_renewing or not self.is_ready else ()


def is_enabled(state: Reconciliation) -> bool:
    """Return whether public hosts get Certificates."""
    try:
        is_disabled = go_values.parse_bool(get_annotation(state.obj, _DISABLE_TLS))
    except ValueError:
        is_disabled = False
    return knative_hosts.load_network_config(state.reader).tls and not is_disabled


def declare(
    state: Reconciliation, name: str, hosts: Sequence[str], domain: str, labels: Mapping[str, str]
) -> Certificate:
    """Add a Certificate as a child and return its state. Raises NotOwnedError."""
    stored = state.get_child(CERTIFICATE, name) or {}
    default_class = knative_hosts.load_network_config(state.reader).certificate_class
    annotations = {
        **child_ingress.inherit_annotations(state.obj),
        _CLASS[0]: get_annotation(state.obj, _CLASS) or default_class,
    }
    spec = {"dnsNames": sorted(hosts), "domain": domain, "secretName": name}
    desired = state.add_child(CERTIFICATE, name, labels, annotations, spec=spec)
    is_public = labels[TYPE_LABEL] == EXTERNAL
    if stored.get("spec") == spec:
        return inspect(state, stored, hosts, is_public=is_public)
    outdated = {**desired, "status": {**(stored.get("status") or {}), "observedGeneration": -1}}
    return inspect(state, outdated, hosts, is_public=is_public)


def inspect(
    state: Reconciliation, obj: Raw, hosts: Sequence[str], *, is_public: bool = True
) -> Certificate:
    """Return the state of an existing Certificate that covers `hosts`."""
    readiness = get_readiness(obj)
    if readiness == "Unknown" and state.assumes_ready:
        readiness = "True"
    allows_http = knative_hosts.load_network_config(state.reader).http_protocol == "enabled"
    return Certificate(
        name=ref_of(obj).name,
        secret=(obj.get("spec") or {}).get("secretName") or "",
        hosts=hosts,
        readiness=readiness,
        status=obj.get("status") or {},
        is_downgraded=is_public and allows_http and readiness != "True",
    )


def build_tls(certificates: Sequence[Certificate], namespace: str) -> Tls:
    """Return what the Certificates contribute to the KIngress."""
    return Tls(
        [
            build_tls_entry(certificate.hosts, namespace, certificate.secret)
            for certificate in certificates
            if certificate.is_ready
        ],
        [challenge for certificate in certificates for challenge in certificate.challenges],
    )


def build_tls_entry(hosts: Sequence[str], namespace: str, secret: str) -> Raw:
    """Return an entry of a KIngress's `spec.tls`."""
    return {"hosts": sorted(hosts), "secretName": secret, "secretNamespace": namespace}


def report(state: Reconciliation, certificates: Sequence[Certificate]) -> None:
    """Set the condition from the Certificate that is furthest from being ready."""
    worst = max(reversed(certificates), key=_get_severity)
    subject, reason = f"Certificate {worst.name}", conditions.get_reason(worst.status, "Ready")
    if worst.is_ready:
        state.conditions.set(PROVISIONED, "True")
    elif worst.is_downgraded:
        message = f"{subject} is not ready downgrade HTTP."
        state.conditions.set(PROVISIONED, "True", "HTTPDowngrade", message)
    elif worst.readiness == "False":
        message = f"{subject} fails to be provisioned: {reason}"
        state.conditions.set(PROVISIONED, "False", "CertificateProvisionFailed", message)
    else:
        detail = f": {reason}" if state.owner.ref.kind == "Route" else "."  # Knative's two forms
        message = f"{subject} is not ready{detail}"
        state.conditions.set(PROVISIONED, "Unknown", "CertificateNotReady", message)


def report_disabled(
    state: Reconciliation, message: str = "external-domain-tls is not enabled"
) -> None:
    """Report that no Certificate is needed."""
    state.conditions.set(PROVISIONED, "True", "TLSNotEnabled", message)


def report_not_owned(state: Reconciliation, error: NotOwnedError) -> None:
    """Report that the name of a Certificate is taken."""
    message = f"There is an existing certificate {error.ref.name} that we don't own."
    state.conditions.set(PROVISIONED, "False", "CertificateNotOwned", message)


def _get_severity(certificate: Certificate) -> tuple[bool, bool]:
    if certificate.is_ready or certificate.is_downgraded:
        return False, certificate.is_downgraded
    return True, certificate.readiness == "False"
