"""The certificate authorities for Knative's system-internal-tls, from gateway to revisions."""

from collections.abc import Iterator
from contextlib import suppress

from ingressctl.api.formats.network import certificates
from ingressctl.api.refs import Ref
from ingressctl.core.kinds import CONFIG_MAP, SECRET
from ingressctl.core.snapshot import Reader

SECRET_NAME = "routing-serving-certs"
BUNDLE_LABEL = "networking.knative.dev/trust-bundle"


def read_bundle(reader: Reader) -> bytes:
    """Return the trusted certificates as PEM. A source with an invalid one is left out."""
    key = ("knative-trust-bundle", reader.settings.knative_namespace)
    return reader.derived(key, lambda inner: b"".join(_iter_bundles(inner)))


def _iter_bundles(reader: Reader) -> Iterator[bytes]:
    namespace = reader.settings.knative_namespace
    secret = reader.get(Ref(*SECRET, namespace, SECRET_NAME)) or {}
    with suppress(certificates.CertificateError):
        yield certificates.parse_bundle(certificates.read_field(secret, "ca.crt"))
    for obj in reader.list(CONFIG_MAP, namespace, {BUNDLE_LABEL: "true"}):
        for _, text in sorted((obj.get("data") or {}).items()):
            with suppress(certificates.CertificateError):
                yield certificates.parse_bundle(str(text).encode())
