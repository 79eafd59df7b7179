"""The stored form of the gateway settings and certificates that outlive an invalid source."""

from collections.abc import Iterable, Iterator
from contextlib import suppress

import msgspec

from ingressctl.api.formats.network import certificates
from ingressctl.api.formats.network.certificates import Certificate, CertificateError
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import SECRET
from ingressctl.core.values import Value

MAX_CERTIFICATE_BYTES = 32 << 10
MAX_TOTAL_BYTES = 640 << 10
"""A Secret holds 1 MiB, which the certificates share with the configuration."""


class StoredCertificate(Value, frozen=True):
    """A certificate chain and its key in PEM, and the Secret that they came from."""

    namespace: str
    name: str
    chain: str
    key: str


class LastValid(Value, frozen=True, omit_defaults=True, rename="camel"):
    """The data of config-kourier, Knative's trust bundle, and the certificates in use."""

    kourier: dict[str, str] = {}  # noqa: RUF012 - msgspec copies an empty default
    trust_bundle: str = ""
    certificates: tuple[StoredCertificate, ...] = ()


def parse(data: bytes) -> LastValid:
    """Return the stored state, which is empty if `data` is malformed."""
    try:
        return msgspec.json.decode(data, type=LastValid)
    except ValueError:
        return LastValid()


def pack_certificates(items: Iterable[tuple[Ref, Certificate]]) -> Iterator[StoredCertificate]:
    """Yield the certificates in order until the size limit is reached."""
    remaining = MAX_TOTAL_BYTES
    for ref, certificate in items:
        chain, key = certificate.chain_pem.decode(), certificate.key_pem.decode()
        size = len(chain) + len(key) + len(ref.namespace) + len(ref.name)
        if size > remaining:
            return
        if size <= MAX_CERTIFICATE_BYTES:
            remaining -= size
            yield StoredCertificate(ref.namespace, ref.name, chain, key)


def unpack_certificates(items: Iterable[StoredCertificate]) -> Iterator[tuple[Ref, Certificate]]:
    """Yield the valid certificates, each with its Secret."""
    for item in items:
        data = {certificates.CHAIN_FIELD: item.chain, certificates.KEY_FIELD: item.key}
        with suppress(CertificateError):
            certificate = certificates.parse_secret({"stringData": data})
            yield Ref(*SECRET, item.namespace, item.name), certificate
