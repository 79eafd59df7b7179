"""Issue certificates and build TLS Secrets for tests."""

import base64
import ssl
from datetime import UTC, datetime, timedelta

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

PEM = serialization.Encoding.PEM


def encode_key(key, encryption=None):
    encryption = encryption or serialization.NoEncryption()
    return key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, encryption)


def build_secret(namespace, name, chain, key):
    data = {"tls.crt": chain, "tls.key": key}
    return {
        "apiVersion": "v1",
        "kind": "Secret",
        "type": "kubernetes.io/tls",
        "metadata": {"namespace": namespace, "name": name},
        "data": {field: base64.b64encode(value).decode() for field, value in data.items()},
    }


class Authority:
    """A certificate authority. `pem` is its certificate."""

    def __init__(self):
        self._key = ec.generate_private_key(ec.SECP256R1())
        self._name = x509.Name.from_rfc4514_string("CN=test authority")
        usage = x509.KeyUsage(*[False] * 5, True, True, False, False)
        self.pem = self._sign(self._name, self._key, 365, x509.BasicConstraints(True, 0), usage)

    def issue(self, *names, key=None, days=30):
        """Return the PEM certificate and key for `names`. Negative `days` have expired."""
        key = key or ec.generate_private_key(ec.SECP256R1())
        subject = x509.Name.from_rfc4514_string("CN=test server")
        alt_names = [x509.SubjectAlternativeName(map(x509.DNSName, names))] if names else []
        return self._sign(subject, key, days, *alt_names), encode_key(key)

    def issue_secret(self, namespace, name, *names, **options):
        return build_secret(namespace, name, *self.issue(*names, **options))

    def client_context(self):
        return ssl.create_default_context(cadata=self.pem.decode())

    def _sign(self, subject, key, days, *extensions):
        now = datetime.now(UTC)
        builder = x509.CertificateBuilder(
            issuer_name=self._name,
            subject_name=subject,
            public_key=key.public_key(),
            serial_number=x509.random_serial_number(),
            not_valid_before=now + timedelta(days=min(days, 0) - 1),
            not_valid_after=now + timedelta(days=days),
        )
        key_ids = (
            x509.SubjectKeyIdentifier.from_public_key(key.public_key()),
            x509.AuthorityKeyIdentifier.from_issuer_public_key(self._key.public_key()),
        )
        for extension in (*extensions, *key_ids):
            builder = builder.add_extension(extension, isinstance(extension, x509.BasicConstraints))
        return builder.sign(self._key, hashes.SHA256()).public_bytes(PEM)


def get_chain(secret):
    return base64.b64decode(secret["data"]["tls.crt"])


def corrupt(secret, field):
    """Return a copy of a Secret in which one field is not PEM."""
    return {**secret, "data": {**secret["data"], field: base64.b64encode(b"garbage").decode()}}
