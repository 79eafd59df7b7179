"""Parse and validate TLS Secrets, and match host names against certificates.

Error messages describe the problem without quoting the Secret's contents.
"""

# ruff: noqa: PLC0415 - cryptography is slow to import, and most commands never read a Secret.
import base64
import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import datetime
from functools import lru_cache
from typing import TYPE_CHECKING

from ingressctl.api.refs import Raw

if TYPE_CHECKING:
    from cryptography import x509
    from cryptography.hazmat.primitives.asymmetric.rsa import RSAPrivateNumbers
    from cryptography.hazmat.primitives.asymmetric.types import PrivateKeyTypes

SECRET_TYPE = "kubernetes.io/tls"
CHAIN_FIELD, KEY_FIELD = "tls.crt", "tls.key"
MIN_RSA_BITS = 2048
_CURVES = ("secp256r1", "secp384r1", "secp521r1")
_SUPPORTED_KEYS = f"use RSA with at least {MIN_RSA_BITS} bits, or ECDSA with P-256, P-384 or P-521"


class CertificateError(ValueError):
    """A Secret does not contain a usable certificate and private key."""


@dataclass(frozen=True, slots=True)
class Certificate:
    """A certificate chain with its private key. Names and dates are those of the leaf."""

    dns_names: tuple[str, ...]
    """The lowercase DNS subject alternative names. Clients ignore the common name."""
    not_before: datetime
    not_after: datetime
    chain_pem: bytes = field(repr=False)
    key_pem: bytes = field(repr=False)

    def covers(self, host: str) -> bool:
        """Return whether a client would accept this certificate's names for `host`."""
        return is_covered(host, self.dns_names)


def is_covered(host: str, names: Iterable[str]) -> bool:
    """Return whether one of the lowercase certificate `names` matches `host`.

    A wildcard matches exactly one label: ``*.example.com`` does not cover ``a.b.example.com``.
    """
    candidates = list_covering_names(host)
    return any(name in candidates for name in names)


def list_covering_names(host: str) -> tuple[str, ...]:
    """Return the certificate names that match `host`, most specific first."""
    name = host.lower().removesuffix(".")
    label, _, parent = name.partition(".")
    return (name, f"*.{parent}") if parent and label != "*" else (name,)


def parse_secret(secret: Raw) -> Certificate:
    """Return the certificate in a TLS Secret. Raises CertificateError.

    Results are cached by content. Expiry is left to the caller, because it depends on the time.
    """
    return _parse(read_field(secret, CHAIN_FIELD), read_field(secret, KEY_FIELD))


def read_dns_names(secret: Raw) -> tuple[str, ...]:
    """Return the names in a Secret's certificate, ignoring its key. Raises CertificateError."""
    return _load_chain(read_field(secret, CHAIN_FIELD))[1]


def parse_bundle(pem: bytes) -> bytes:
    """Return a bundle of CA certificates, if all are valid. Raises CertificateError."""
    from cryptography.hazmat.primitives.serialization import Encoding

    chain, _ = _load_chain(pem)
    if len(chain) != pem.count(b"-----BEGIN "):
        raise CertificateError("the bundle contains something other than valid certificates")
    return b"".join(certificate.public_bytes(Encoding.PEM) for certificate in chain)


def read_field(secret: Raw, name: str) -> bytes:
    """Return a Secret's value, from `stringData` or else `data`. Raises CertificateError."""
    plain, encoded = (_get_text(secret.get(section), name) for section in ("stringData", "data"))
    if not (plain or encoded):
        raise CertificateError(f"{name} is missing or empty")
    try:
        return plain.encode() or base64.b64decode("".join(encoded.split()), validate=True)
    except ValueError:
        raise CertificateError(f"{name} is not valid base64") from None


def _get_text(section: object, name: str) -> str:
    value = section.get(name) if isinstance(section, Mapping) else None
    return value if isinstance(value, str) else ""


@lru_cache(maxsize=1024)
def _parse(chain_pem: bytes, key_pem: bytes) -> Certificate:
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

    chain, dns_names = _load_chain(chain_pem)
    leaf, key = chain[0], _load_key(key_pem)
    if leaf.public_key() != key.public_key():
        raise CertificateError(
            f"{KEY_FIELD} does not match the first certificate in {CHAIN_FIELD}; "
            "use the matching key and put the server certificate first"
        )
    # Encoding again drops anything else in the files, such as a key appended to the chain.
    return Certificate(
        dns_names,
        leaf.not_valid_before_utc,
        leaf.not_valid_after_utc,
        b"".join(certificate.public_bytes(Encoding.PEM) for certificate in chain),
        key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()),
    )


def _load_chain(pem: bytes) -> tuple[list[x509.Certificate], tuple[str, ...]]:
    """Return the certificates, and the DNS names of the first."""
    from cryptography import x509

    try:
        chain = x509.load_pem_x509_certificates(pem)
        chain[0].public_key()
        extensions = [extension.value for extension in chain[0].extensions]
    except Exception:  # cryptography raises several unrelated types for malformed input
        raise CertificateError(f"{CHAIN_FIELD} is not a valid PEM certificate chain") from None
    names = (
        name.lower()
        for extension in extensions
        if isinstance(extension, x509.SubjectAlternativeName)
        for name in extension.get_values_for_type(x509.DNSName)
    )
    return chain, tuple(dict.fromkeys(names))


def _load_key(pem: bytes) -> PrivateKeyTypes:
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.serialization import load_pem_private_key

    try:
        # The built-in RSA validation takes tens of milliseconds per key. See `_is_consistent`.
        key = load_pem_private_key(pem, None, unsafe_skip_rsa_key_validation=True)
    except TypeError:
        raise CertificateError(f"{KEY_FIELD} is encrypted; remove its passphrase") from None
    except ValueError, UnsupportedAlgorithm:
        raise CertificateError(f"{KEY_FIELD} is not a valid PEM private key") from None
    _validate_key(key)
    return key


def _validate_key(key: PrivateKeyTypes) -> None:
    """Reject the keys that Envoy, and so every supported gateway, would reject."""
    from cryptography.hazmat.primitives.asymmetric import ec, rsa

    if isinstance(key, rsa.RSAPrivateKey) and key.key_size >= MIN_RSA_BITS:
        if not _is_consistent(key.private_numbers()):
            raise CertificateError(f"{KEY_FIELD} is a corrupt RSA key")
    elif not (isinstance(key, ec.EllipticCurvePrivateKey) and key.curve.name in _CURVES):
        raise CertificateError(f"{KEY_FIELD} has an unsupported type or size; {_SUPPORTED_KEYS}")


def _is_consistent(key: RSAPrivateNumbers) -> bool:
    """Return whether the parts of an RSA key belong together, without testing for primality."""
    p, q, public = key.p, key.q, key.public_numbers
    return (
        min(p, q) > 1
        and p * q == public.n
        and key.d * public.e % math.lcm(p - 1, q - 1) == 1
        and (key.dmp1, key.dmq1, key.iqmp * q % p) == (key.d % (p - 1), key.d % (q - 1), 1)
    )
