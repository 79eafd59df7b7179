import base64
from datetime import UTC, datetime

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, rsa

from ingressctl.api.formats.network import certificates
from tests import tls

AUTHORITY = tls.Authority()
CHAIN, KEY = AUTHORITY.issue("A.example.com", "*.models.example.com")


def parse(chain, key):
    return certificates.parse_secret(tls.build_secret("ns", "cert", chain, key))


def test_names_and_dates_are_those_of_the_leaf():
    certificate = parse(CHAIN + AUTHORITY.pem, KEY)
    assert certificate.dns_names == ("a.example.com", "*.models.example.com")
    assert certificate.not_before < datetime.now(UTC) < certificate.not_after
    assert certificate.chain_pem == CHAIN + AUTHORITY.pem


def test_the_key_stays_out_of_the_chain_and_the_repr():
    certificate = parse(CHAIN + KEY, KEY)
    assert certificate.chain_pem == CHAIN
    assert "PRIVATE" not in repr(certificate)


def test_string_data_overrides_data():
    secret = tls.build_secret("ns", "cert", CHAIN, b"old")
    assert certificates.parse_secret({**secret, "stringData": {"tls.key": KEY.decode()}})


@pytest.mark.parametrize(
    ("host", "covered"),
    [
        ("a.example.com", True),
        ("A.Example.com.", True),
        ("b.example.com", False),
        ("iris.models.example.com", True),
        ("*.models.example.com", True),
        ("models.example.com", False),
        ("tag.iris.models.example.com", False),
    ],
)
def test_a_wildcard_covers_one_label(host, covered):
    assert parse(CHAIN, KEY).covers(host) is covered


def issue_with(key):
    return AUTHORITY.issue("a.example.com", key=key)


def issue_corrupt_rsa():
    key = rsa.generate_private_key(65537, 2048)
    old = key.private_numbers()
    parts = (old.p, old.q, old.d + 2, old.dmp1, old.dmq1, old.iqmp, old.public_numbers)
    corrupt = rsa.RSAPrivateNumbers(*parts).private_key(unsafe_skip_rsa_key_validation=True)
    return issue_with(key)[0], tls.encode_key(corrupt)


def encrypt(key):
    loaded = serialization.load_pem_private_key(key, None)
    return tls.encode_key(loaded, serialization.BestAvailableEncryption(b"secret"))


def test_rsa_keys_are_accepted():
    assert parse(*issue_with(rsa.generate_private_key(65537, 2048))).covers("a.example.com")


@pytest.mark.parametrize(
    ("build", "message"),
    [
        (lambda: (b"", KEY), "tls.crt is missing"),
        (lambda: (CHAIN, b""), "tls.key is missing"),
        (lambda: (KEY, KEY), "tls.crt is not a valid PEM"),
        (lambda: (CHAIN, KEY[:90]), "tls.key is not a valid PEM"),
        (lambda: (CHAIN, encrypt(KEY)), "tls.key is encrypted"),
        (lambda: (CHAIN, AUTHORITY.issue()[1]), "does not match"),
        (lambda: (AUTHORITY.pem + CHAIN, KEY), "server certificate first"),
        (lambda: issue_with(rsa.generate_private_key(65537, 1024)), "unsupported"),
        (lambda: issue_with(ed25519.Ed25519PrivateKey.generate()), "unsupported"),
        (lambda: issue_with(ec.generate_private_key(ec.SECP256K1())), "unsupported"),
        (issue_corrupt_rsa, "corrupt RSA key"),
    ],
)
def test_errors_name_the_problem_without_quoting_the_key(build, message):
    with pytest.raises(certificates.CertificateError, match=message) as raised:
        parse(*build())
    assert KEY.splitlines()[1].decode() not in str(raised.value)


@pytest.mark.parametrize("data", [None, [], {"tls.crt": 1}, {"tls.crt": "é"}, {"tls.crt": "a"}])
def test_malformed_data_is_a_certificate_error(data):
    with pytest.raises(certificates.CertificateError, match=r"tls\.crt"):
        certificates.parse_secret({"data": data})


def test_base64_may_be_wrapped():
    data = {
        "tls.crt": base64.encodebytes(CHAIN).decode(),
        "tls.key": base64.b64encode(KEY).decode(),
    }
    assert certificates.parse_secret({"data": data}).covers("a.example.com")
