"""PKI of the test cluster: CA, server and admin certificates, service account keys."""

import datetime
import ipaddress
from dataclasses import dataclass
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, rsa
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

LIFETIME = datetime.timedelta(days=2)
NAMES = (
    "localhost",
    "kubernetes",
    "kubernetes.default",
    "kubernetes.default.svc",
    "kubernetes.default.svc.cluster.local",
)
SERVICE_ADDRESS = "10.96.0.1"
"""The cluster IP of the `kubernetes` Service: the first address of `apiserver.SERVICES`."""
CA_KEY_USAGE = x509.KeyUsage(
    key_cert_sign=True,
    crl_sign=True,
    digital_signature=True,
    content_commitment=False,
    key_encipherment=False,
    data_encipherment=False,
    key_agreement=False,
    encipher_only=False,
    decipher_only=False,
)
"""Recent Python versions reject a CA certificate without this extension."""


@dataclass(frozen=True, slots=True)
class KeyPairFiles:
    """A certificate and its key, as files."""

    certificate: Path
    key: Path


@dataclass(frozen=True, slots=True)
class ClusterKeys:
    """The key and certificate files of a test cluster."""

    ca: Path
    server: KeyPairFiles
    admin: KeyPairFiles
    accounts_private: Path
    accounts_public: Path


class Authority:
    """A CA whose key exists only in memory. `certificate` is the path of its certificate."""

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._key = ec.generate_private_key(ec.SECP256R1())
        self._name = _build_subject("ingressctl e2e CA")
        builder = _create_builder(self._name, self._name, self._key)
        for extension in (x509.BasicConstraints(ca=True, path_length=None), CA_KEY_USAGE):
            builder = builder.add_extension(extension, critical=True)
        key_id = x509.SubjectKeyIdentifier.from_public_key(self._key.public_key())
        builder = builder.add_extension(key_id, critical=False)
        self.certificate = folder / "ca.crt"
        self.certificate.write_bytes(_encode_certificate(builder.sign(self._key, hashes.SHA256())))

    def issue(
        self,
        name: str,
        *,
        group: str | None = None,
        addresses: tuple[str, ...] = (),
        hosts: tuple[str, ...] = (),
    ) -> KeyPairFiles:
        """Issue a client certificate, or a server certificate for `addresses` and `hosts`."""
        key = ec.generate_private_key(ec.SECP256R1())
        builder = _create_builder(_build_subject(name, group), self._name, key)
        usage = ExtendedKeyUsageOID.CLIENT_AUTH
        if addresses or hosts:
            usage = ExtendedKeyUsageOID.SERVER_AUTH
            builder = builder.add_extension(_build_alt_names(addresses, hosts), critical=False)
        issuer = x509.AuthorityKeyIdentifier.from_issuer_public_key(self._key.public_key())
        for extension in (x509.ExtendedKeyUsage([usage]), issuer):
            builder = builder.add_extension(extension, critical=False)
        pair = KeyPairFiles(self._folder / f"{name}.crt", self._folder / f"{name}.key")
        pair.certificate.write_bytes(_encode_certificate(builder.sign(self._key, hashes.SHA256())))
        pair.key.write_bytes(_encode_key(key))
        return pair


def generate(folder: Path, *, addresses: tuple[str, ...]) -> ClusterKeys:
    """Write all key files, with a server certificate that is valid for `addresses`."""
    folder.mkdir(parents=True)
    authority = Authority(folder)
    accounts = rsa.generate_private_key(public_exponent=65537, key_size=2048)
    private, public = folder / "accounts.key", folder / "accounts.pub"
    private.write_bytes(_encode_key(accounts))
    public.write_bytes(
        accounts.public_key().public_bytes(
            serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo
        )
    )
    return ClusterKeys(
        ca=authority.certificate,
        server=authority.issue("server", addresses=(*addresses, SERVICE_ADDRESS)),
        admin=authority.issue("admin", group="system:masters"),
        accounts_private=private,
        accounts_public=public,
    )


def _create_builder(
    subject: x509.Name, issuer: x509.Name, key: ec.EllipticCurvePrivateKey
) -> x509.CertificateBuilder:
    now = datetime.datetime.now(datetime.UTC)
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .issuer_name(issuer)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - datetime.timedelta(hours=1))
        .not_valid_after(now + LIFETIME)
    )


def _build_subject(common: str, group: str | None = None) -> x509.Name:
    parts = [x509.NameAttribute(NameOID.COMMON_NAME, common)]
    if group is not None:
        parts.append(x509.NameAttribute(NameOID.ORGANIZATION_NAME, group))
    return x509.Name(parts)


def _build_alt_names(
    addresses: tuple[str, ...], hosts: tuple[str, ...]
) -> x509.SubjectAlternativeName:
    ips = [x509.IPAddress(ipaddress.ip_address(item)) for item in addresses]
    return x509.SubjectAlternativeName([*map(x509.DNSName, (*NAMES, *hosts)), *ips])


def _encode_certificate(certificate: x509.Certificate) -> bytes:
    return certificate.public_bytes(serialization.Encoding.PEM)


def _encode_key(key: ec.EllipticCurvePrivateKey | rsa.RSAPrivateKey) -> bytes:
    return key.private_bytes(
        serialization.Encoding.PEM,
        serialization.PrivateFormat.PKCS8,
        serialization.NoEncryption(),
    )
