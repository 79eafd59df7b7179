"""Issue and renew the certificates of the xDS server, its Envoys and the webhook server.

`renew_certificates` maps the current Secret data to the desired data. Server and client
certificates are valid for a week, and a CA for a year. Three months before a CA expires, a second
one joins the trust bundle. It starts signing a day later, so that every peer has time to trust it.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime, timedelta

from cryptography import x509
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID, ObjectIdentifier

from ingressctl.api.records import Record

CA_CERT, CA_KEY = "ca.crt", "ca.key"
SERVER, CLIENT = "server", "client"

LEAF_LIFETIME, LEAF_RENEW_BEFORE = timedelta(days=7), timedelta(days=1)
CA_LIFETIME, CA_RENEW_BEFORE = timedelta(days=365), timedelta(days=90)
OVERLAP = timedelta(days=1)
CLOCK_SKEW = timedelta(hours=1)
"""Certificates are backdated by this much, because other machines' clocks may be behind."""

SecretData = Mapping[str, bytes]
_PEM_BLOCK = re.compile(rb"-----BEGIN [A-Z ]+-----.+?-----END [A-Z ]+-----", re.DOTALL)
_EXTENDED_KEY_USAGES: Mapping[str, ObjectIdentifier] = {
    SERVER: ExtendedKeyUsageOID.SERVER_AUTH,
    CLIENT: ExtendedKeyUsageOID.CLIENT_AUTH,
}


class Profile(Record):
    """The contents of a Secret: a CA named after `purpose`, and a key pair for each role."""

    purpose: str
    roles: tuple[str, ...]


XDS = Profile("xDS", (SERVER, CLIENT))


class KeyPair(Record):
    """A certificate and its private key."""

    certificate: x509.Certificate
    key: ec.EllipticCurvePrivateKey

    @property
    def certificate_pem(self) -> bytes:
        """The certificate as PEM."""
        return self.certificate.public_bytes(serialization.Encoding.PEM)

    @property
    def key_pem(self) -> bytes:
        """The key as PEM."""
        return self.key.private_bytes(
            serialization.Encoding.PEM,
            serialization.PrivateFormat.PKCS8,
            serialization.NoEncryption(),
        )


def renew_certificates(
    data: SecretData, names: Sequence[str], now: datetime, profile: Profile = XDS
) -> dict[str, bytes] | None:
    """Return the new Secret data, or None if `data` is still current.

    `names` are the DNS names of the server certificate. Unparsable entries are reissued.
    """
    unexpired = [
        pair for pair in _load_authorities(data) if pair.certificate.not_valid_after_utc > now
    ]
    trusted = unexpired
    if not unexpired or unexpired[-1].certificate.not_valid_after_utc - now < CA_RENEW_BEFORE:
        trusted = [*unexpired, _create_authority(profile.purpose, now)]
    signer = _select_signer(trusted, now)
    desired = {
        CA_CERT: b"".join(pair.certificate_pem for pair in trusted),
        CA_KEY: b"".join(pair.key_pem for pair in trusted),
    }
    for role in profile.roles:
        dns_names = tuple(names) if role == SERVER else ()
        leaf = _load_leaf(data, role)
        if leaf is None or not _is_current(leaf, signer, dns_names, now):
            leaf = _issue_leaf(role, dns_names, signer, now)
        desired |= {f"{role}.crt": leaf.certificate_pem, f"{role}.key": leaf.key_pem}
    return desired if desired != dict(data) else None


def issue_self_signed(names: Sequence[str], now: datetime, lifetime: timedelta) -> KeyPair:
    """Return a server certificate that is no CA, so trusting it vouches only for `names`."""
    key = ec.generate_private_key(ec.SECP256R1())
    subject = _build_subject("ingressctl self-signed")
    builder = _add_leaf_extensions(
        _create_builder(subject, subject, key, now, lifetime), SERVER, names
    )
    return KeyPair(builder.sign(key, hashes.SHA256()), key)


def is_complete(data: SecretData, profile: Profile = XDS) -> bool:
    """Return whether `data` has the CA bundle and a key pair for each role."""
    pairs = (f"{role}.{part}" for role in profile.roles for part in ("crt", "key"))
    return all(data.get(key) for key in (CA_CERT, *pairs))


def split_pem(text: bytes) -> list[bytes]:
    """Return the PEM blocks in `text`, each ending in a newline."""
    return [block + b"\n" for block in _PEM_BLOCK.findall(text)]


def _select_signer(trusted: Sequence[KeyPair], now: datetime) -> KeyPair:
    """Return the newest CA that all peers have had time to trust."""
    propagated = [
        pair
        for pair in trusted
        if now - pair.certificate.not_valid_before_utc >= OVERLAP + CLOCK_SKEW
    ]
    return propagated[-1] if propagated else trusted[0]


def _load_authorities(data: SecretData) -> Iterator[KeyPair]:
    """Yield the stored CAs, oldest first."""
    try:
        certificates = x509.load_pem_x509_certificates(data.get(CA_CERT, b""))
        keys = [_load_key(text) for text in split_pem(data.get(CA_KEY, b""))]
    except ValueError, TypeError:
        return
    for certificate, key in zip(certificates, keys, strict=False):
        if certificate.public_key() == key.public_key():
            yield KeyPair(certificate, key)


def _load_leaf(data: SecretData, role: str) -> KeyPair | None:
    try:
        certificate = x509.load_pem_x509_certificate(data.get(f"{role}.crt", b""))
        key = _load_key(data.get(f"{role}.key", b""))
    except ValueError, TypeError:
        return None
    return KeyPair(certificate, key) if certificate.public_key() == key.public_key() else None


def _load_key(text: bytes) -> ec.EllipticCurvePrivateKey:
    key = serialization.load_pem_private_key(text, None)
    if not isinstance(key, ec.EllipticCurvePrivateKey):
        raise TypeError("expected an elliptic-curve private key")
    return key


def _is_current(pair: KeyPair, signer: KeyPair, names: tuple[str, ...], now: datetime) -> bool:
    certificate = pair.certificate
    renew_at = certificate.not_valid_after_utc - LEAF_RENEW_BEFORE
    if not certificate.not_valid_before_utc <= now < renew_at:
        return False
    try:
        certificate.verify_directly_issued_by(signer.certificate)
    except ValueError, TypeError, InvalidSignature:
        return False
    return _get_dns_names(certificate) == names


def _get_dns_names(certificate: x509.Certificate) -> tuple[str, ...]:
    try:
        extension = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName)
    except x509.ExtensionNotFound:
        return ()
    return tuple(extension.value.get_values_for_type(x509.DNSName))


def _create_authority(purpose: str, now: datetime) -> KeyPair:
    key = ec.generate_private_key(ec.SECP256R1())
    # Give each CA a distinct subject, so that an issuer lookup never picks the other one.
    name = _build_subject(f"ingressctl {purpose} {now:%Y-%m-%dT%H:%M:%S}")
    builder = _create_builder(name, name, key, now, CA_LIFETIME)
    builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
    builder = builder.add_extension(_build_key_usage(is_ca=True), critical=True)
    key_id = x509.SubjectKeyIdentifier.from_public_key(key.public_key())
    return KeyPair(builder.add_extension(key_id, critical=False).sign(key, hashes.SHA256()), key)


def _issue_leaf(role: str, names: tuple[str, ...], signer: KeyPair, now: datetime) -> KeyPair:
    key = ec.generate_private_key(ec.SECP256R1())
    builder = _create_builder(
        _build_subject(f"ingressctl {role}"), signer.certificate.subject, key, now, LEAF_LIFETIME
    )
    authority_key_id = x509.AuthorityKeyIdentifier.from_issuer_public_key(signer.key.public_key())
    builder = builder.add_extension(authority_key_id, critical=False)
    builder = _add_leaf_extensions(builder, role, names)
    return KeyPair(builder.sign(signer.key, hashes.SHA256()), key)


def _add_leaf_extensions(
    builder: x509.CertificateBuilder, role: str, names: Sequence[str]
) -> x509.CertificateBuilder:
    builder = builder.add_extension(
        x509.BasicConstraints(ca=False, path_length=None), critical=True
    )
    builder = builder.add_extension(_build_key_usage(is_ca=False), critical=True)
    purpose = x509.ExtendedKeyUsage([_EXTENDED_KEY_USAGES[role]])
    builder = builder.add_extension(purpose, critical=False)
    if names:
        alt_names = x509.SubjectAlternativeName([x509.DNSName(name) for name in names])
        builder = builder.add_extension(alt_names, critical=False)
    return builder


def _create_builder(
    subject: x509.Name,
    issuer: x509.Name,
    key: ec.EllipticCurvePrivateKey,
    now: datetime,
    lifetime: timedelta,
) -> x509.CertificateBuilder:
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - CLOCK_SKEW)
        .not_valid_after(now + lifetime)
    )


def _build_subject(text: str) -> x509.Name:
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, text)])


def _build_key_usage(*, is_ca: bool) -> x509.KeyUsage:
    return x509.KeyUsage(
        digital_signature=True,
        key_cert_sign=is_ca,
        crl_sign=is_ca,
        content_commitment=False,
        key_encipherment=False,
        data_encipherment=False,
        key_agreement=False,
        encipher_only=False,
        decipher_only=False,
    )
