"""Parsing of the annotations, key server URLs and Secrets."""

import json

import msgspec
import pytest

from ingressctl.api.access import credentials, settings
from ingressctl.api.formats.network import key_servers
from ingressctl.core.access import policy
from ingressctl.core.model import Access, Jwt, RateLimit
from tests.access import builders
from tests.access.builders import KEYS, Signer

ISSUER_JSON = builders.jwt()[settings.JWT]


def read(annotations):
    return policy.read_declared(builders.service(annotations=annotations))


def test_settings_become_a_policy():
    rates = {settings.RATE_LIMIT: "600/minute", settings.CLIENT_RATE_LIMIT: "5 / s"}
    access = read(KEYS | builders.jwt() | rates)
    assert (access.limit, access.client_limit) == (RateLimit(600, 60), RateLimit(5, 1))
    assert [ref.name for ref in policy.list_secrets(access)] == ["keys", "jwks"]
    assert policy.describe(access) == "API key or JWT; 600/minute; 5/second per client"
    assert read({settings.IN_CLUSTER: "false"}) is None


@pytest.mark.parametrize(
    ("annotations", "message"),
    [
        ({settings.API_KEYS: ""}, "not the name of a Secret"),
        ({settings.API_KEYS: "other/keys"}, "not the name of a Secret"),
        ({settings.API_KEYS: 7}, "use a string"),
        ({"ingressctl.dev/apiKey": "keys"}, "did you mean ingressctl.dev/api-keys"),
        ({"ingressctl.io/api-keys": "keys"}, "did you mean ingressctl.dev/api-keys"),
        ({settings.JWT: "{"}, "expected a JSON object"),
        ({settings.JWT: "[" * 8000}, "expected a JSON object"),
        (builders.jwt(clientClaim="email"), "either jwksUri or jwksSecret"),
        (builders.jwt(jwksSecret="a", audiences=[]), "audiences"),
        (builders.jwt(jwksUrl="https://a.org"), "did you mean jwksUri"),
        (builders.jwt(jwksSecret="a", requiredClaims={"groups": []}), "requiredClaims"),
        (builders.jwt(jwksSecret="a", requiredClaims={"level": 1}), "requiredClaims"),
        (builders.jwt(jwksSecret="a", requiredClaim={}), "did you mean requiredClaims"),
        ({settings.JWT: "[]"}, "use 1 to 8"),
        ({settings.JWT: f"[{ISSUER_JSON}, {ISSUER_JSON}]"}, "is listed twice"),
        ({settings.JWT: f"[{ISSUER_JSON}, {{}}]"}, "[1].issuer"),
        ({settings.RATE_LIMIT: "0/s"}, "is not a rate"),
        ({settings.RATE_LIMIT: "1000001/s"}, "is not a rate"),
        ({settings.RATE_LIMIT: "5/day"}, "is not a rate"),
        ({settings.CLIENT_RATE_LIMIT: "5/s"}, "clients have no names"),
        ({settings.IN_CLUSTER: "true"}, "nothing to enforce"),
        (KEYS | {settings.IN_CLUSTER: "yes"}, "is not a boolean"),
    ],
)
def test_an_invalid_setting_denies_everything(annotations, message):
    access = read(annotations)
    assert message in access.error
    assert access.requires_credentials
    assert access.in_cluster == (settings.IN_CLUSTER in annotations)


@pytest.mark.parametrize(
    ("uri", "is_allowed"),
    [
        ("https://id.example.org/realms/a/certs", True),
        ("https://id.example.org:443/realms/a?p=1", True),
        ("https://id.example.org/realms/ab", False),
        ("https://id.example.org/realms", False),
        ("http://id.example.org/realms/a", False),
        ("https://id.example.org:8443/realms/a", False),
        ("https://id.example.org.example.net/realms/a", False),
    ],
)
def test_a_key_url_must_lie_below_a_listed_server(uri, is_allowed):
    assert key_servers.is_allowed(uri, ["https://id.example.org/realms/a/"]) == is_allowed


@pytest.mark.parametrize(
    "rest", ["a.org/a/../b", "a.org/%2e%2e/b", "a.org@b.org/", "a.org/a\n", ""]
)
def test_ambiguous_urls_are_refused(rest):
    with pytest.raises(ValueError, match="not a supported URL"):
        key_servers.parse_url(f"https://{rest}")


def test_a_client_can_have_several_keys():
    secret = builders.secret(entries={"alice": "old\r\nnew\n"}) | {"stringData": {"bob": "third"}}
    assert credentials.parse_api_keys(secret) == {"old": "alice", "new": "alice", "third": "bob"}


@pytest.mark.parametrize(
    "entries",
    [
        {},
        {"alice": "\n"},
        {"alice": "hunter2 hunter2"},
        {"alice": "hunter2", "bob": "hunter2"},
        {"alice": "hunter2" * 100},
        {"al\nice": "hunter2"},
        {"alice": "\n".join(f"hunter2-{number}" for number in range(1001))},
    ],
)
def test_unusable_keys_are_not_quoted(entries):
    with pytest.raises(credentials.CredentialsError) as raised:
        credentials.parse_api_keys(builders.secret(entries=entries))
    assert "hunter2" not in str(raised.value)


def test_private_and_encryption_keys_do_not_reach_the_gateway():
    jwk = Signer().jwk
    text = json.dumps({"keys": [jwk | {"d": "private"}, {"use": "enc", "kty": "unknown"}]})
    parsed = credentials.parse_jwks(builders.secret(entries={"jwks.json": text}))
    assert json.loads(parsed) == {"keys": [jwk]}


def test_a_policy_that_an_earlier_release_stored_still_opens():
    stored = (
        '{"holder":["","Service","ns","m"],"api_keys":"","jwt":{"issuer":"i","audiences":["a"],'
        '"client_claim":"sub","jwks_secret":"s","jwks_uri":""},"limit":null,"client_limit":null,'
        '"in_cluster":false,"error":"","cors":null}'
    )
    assert msgspec.json.decode(stored, type=Access).jwts == (Jwt("i", ("a",), jwks_secret="s"),)
