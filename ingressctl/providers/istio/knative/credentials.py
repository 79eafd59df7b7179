"""Load the TLS Secrets of a KIngress, and decide under which name each gateway finds them."""

from ingressctl.api.formats.network import certificates
from ingressctl.api.knative.ingresses import KIngress
from ingressctl.api.records import Record
from ingressctl.api.refs import Raw, Ref, ref_of, uid_of
from ingressctl.api.switches import Switch
from ingressctl.core.kinds import SECRET
from ingressctl.core.passes import tenancy
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.kingress.adapter import TranslationError
from ingressctl.providers.istio.knative import lookups


class Credential(Record):
    """A TLS Secret and the name of its copies."""

    secret: Raw
    copy_name: str
    wildcard_hosts: tuple[str, ...] = ()
    """The names in a wildcard certificate, which one Gateway serves for all KIngresses."""

    def locate(self, namespace: str) -> Ref:
        """Return the Secret that a gateway in `namespace` reads: the original or a copy."""
        origin = ref_of(self.secret)
        return origin if origin.namespace == namespace else Ref(*SECRET, namespace, self.copy_name)


def load_local(ingress: KIngress, ref: Ref, reader: Reader) -> Credential:
    """Load a Secret for cluster-local hosts. Raises TranslationError."""
    secret = lookups.get_secret(ref, ingress, reader)
    if reader.exists(ref) and reader.is_enabled(Switch.ISTIO_VALIDATE_PRIVATE_KEY):
        try:
            certificates.parse_secret(secret)
        except certificates.CertificateError as error:
            raise _invalid(ref, error) from None
    return _build_exclusive(ingress, secret)


def load_public(ingress: KIngress, ref: Ref, namespaces: list[str], reader: Reader) -> Credential:
    """Load a Secret for the public gateways in `namespaces`. Raises TranslationError."""
    secret = lookups.get_secret(ref, ingress, reader)
    exclusive = _build_exclusive(ingress, secret)
    if not reader.exists(ref):
        return exclusive
    try:
        hosts = _read_hosts(secret, reader)
    except certificates.CertificateError as error:
        if _is_copied(exclusive, namespaces, reader):
            return exclusive  # refusing it protects nothing, and a dump may have been redacted
        raise _invalid(ref, error) from None
    # A shared Gateway serves all names in the certificate, including those of other tenants.
    if not hosts[0].startswith("*.") or any(
        tenancy.check_host(host, ref, reader) for host in hosts
    ):
        return exclusive
    return Credential(secret, f"{ref.namespace}--{ref.name}-wildcard", hosts)


def _build_exclusive(ingress: KIngress, secret: Raw) -> Credential:
    return Credential(secret, f"{ingress.name}-{uid_of(secret)}")


def _read_hosts(secret: Raw, reader: Reader) -> tuple[str, ...]:
    if reader.is_enabled(Switch.ISTIO_VALIDATE_PRIVATE_KEY):
        hosts = certificates.parse_secret(secret).dns_names
    else:
        hosts = certificates.read_dns_names(secret)
    if not hosts:
        raise certificates.CertificateError(f"{certificates.CHAIN_FIELD} has no DNS names")
    return hosts


def _is_copied(credential: Credential, namespaces: list[str], reader: Reader) -> bool:
    """Return whether every gateway already has a copy with the Secret's current content."""
    origin, data = ref_of(credential.secret), credential.secret.get("data")
    return all(
        ref != origin and (copy := reader.get(ref)) is not None and copy.get("data") == data
        for ref in map(credential.locate, namespaces)
    )


def _invalid(ref: Ref, error: certificates.CertificateError) -> TranslationError:
    return TranslationError(
        "SecretInvalid", f"failed to decode PEM data for secret {ref.namespace}/{ref.name}: {error}"
    )
