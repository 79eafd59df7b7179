"""Read API keys and JWT signing keys from Secrets. No error message contains a key.

Envoy rejects a whole route table for one bad key, and then keeps serving the previous table. So
everything is validated here, and Envoy gets only the fields that were checked.
"""

import base64
import re
from collections.abc import Mapping
from itertools import islice
from typing import Any

import orjson

from ingressctl.api.refs import Raw

JWKS_ENTRY = "jwks.json"
CACHED_DATA = "opaqueData"
"""The field in which the controller caches the data of a Secret that holds no certificate."""

MAX_API_KEYS = 1000
MAX_SIGNING_KEYS = 32
MAX_JWKS_BYTES = 64 << 10

_API_KEY = re.compile(r"[!-~]{1,512}")
_ENTRY_NAME = re.compile(r"[\w.-]{1,253}", re.ASCII)
_BASE64URL = re.compile(r"[\w-]+", re.ASCII)
_KEY_ID = re.compile(r"[ -~]{0,256}")
_CURVES = {"P-256": "ES256", "P-384": "ES384", "P-521": "ES512"}
_RSA_ALGORITHMS = ("RS256", "RS384", "RS512", "PS256", "PS384", "PS512")
_HMAC_ALGORITHMS = ("HS256", "HS384", "HS512")


class CredentialsError(ValueError):
    """A Secret's content is unusable."""


def parse_api_keys(secret: Raw) -> dict[str, str]:
    """Return the client names by key. Each entry is a client, with one key per line."""
    clients: dict[str, str] = {}
    for client, value in sorted(_read_entries(secret).items()):
        lines = dict.fromkeys(value.decode("latin-1").split("\n"))
        keys = list(islice(dict.fromkeys(filter(None, map(str.strip, lines))), MAX_API_KEYS + 1))
        if not keys or not all(map(_API_KEY.fullmatch, keys)):
            raise CredentialsError(
                f"entry {client} must hold one key per line, each of 1 to 512 printable ASCII "
                "characters without spaces"
            )
        for key in keys:
            if clients.setdefault(key, client) != client:
                raise CredentialsError(f"entries {clients[key]} and {client} have the same key")
        if len(clients) > MAX_API_KEYS:
            raise CredentialsError(f"it has more than {MAX_API_KEYS:,} keys")
    if not clients:
        raise CredentialsError("it has no entries; add one for each client")
    return clients


def parse_jwks(secret: Raw) -> str:
    """Return the signature keys of the Secret's JSON Web Key Set, as JSON."""
    text = _read_entries(secret).get(JWKS_ENTRY)
    if text is None:
        raise CredentialsError(f"it has no entry {JWKS_ENTRY}")
    try:
        keys = orjson.loads(text)["keys"] if len(text) <= MAX_JWKS_BYTES else None
    except ValueError, LookupError, TypeError:
        keys = None
    if not (isinstance(keys, list) and all(isinstance(key, dict) for key in keys)):
        raise CredentialsError(
            f'{JWKS_ENTRY} must be a JSON object with a list "keys", '
            f"of at most {MAX_JWKS_BYTES >> 10} KiB"
        )
    signing = [(index, key) for index, key in enumerate(keys) if key.get("use") != "enc"]
    if not 0 < len(signing) <= MAX_SIGNING_KEYS:
        raise CredentialsError(f"{JWKS_ENTRY} must have 1 to {MAX_SIGNING_KEYS} signature keys")
    return orjson.dumps({"keys": [_normalize_key(*item) for item in signing]}).decode()


def has_hmac_key(jwks: str) -> bool:
    """Return whether a result of `parse_jwks` has a key that can also sign tokens."""
    return any(key["kty"] == "oct" for key in orjson.loads(jwks)["keys"])


def _read_entries(secret: Raw) -> dict[str, bytes]:
    """Decode a Secret's `data`, and merge `stringData` into it as the API server does."""
    try:
        encoded = secret.get("data") or secret.get(CACHED_DATA) or {}
        plain = secret.get("stringData") or {}
        entries = {
            name: base64.b64decode("".join(text.split()), validate=True)
            for name, text in encoded.items()
        }
        entries.update((name, text.encode()) for name, text in plain.items())
        if all(map(_ENTRY_NAME.fullmatch, entries)):
            return entries
    except ValueError, TypeError, AttributeError:
        pass
    raise CredentialsError("data must map valid names to Base64, and stringData to strings")


def _normalize_key(index: int, key: Mapping[str, Any]) -> dict[str, str]:
    try:
        fields, algorithms = _check_material(key)
        optional = {name: key[name] for name in ("alg", "kid") if name in key}
        if key.get("alg", algorithms[0]) in algorithms and _KEY_ID.fullmatch(key.get("kid", "")):
            return {"kty": key["kty"], **fields, **optional}
    except ValueError, LookupError, TypeError:
        pass
    raise CredentialsError(
        f"keys[{index}] in {JWKS_ENTRY} is not a valid RSA (2,048 to 8,192 bits), EC, Ed25519 or "
        "HMAC (at least 256 bits) key with a matching alg"
    )


def _check_material(key: Mapping[str, Any]) -> tuple[dict[str, str], tuple[str, ...]]:
    """Return the fields that verification needs, and the algorithms that suit the key."""
    from cryptography.hazmat.primitives.asymmetric import ec  # noqa: PLC0415 - slow to import

    def select(*names: str) -> dict[str, str]:
        return {name: key[name].rstrip("=") for name in names}

    def read_number(name: str) -> int:
        return int.from_bytes(_decode(key[name]))

    if key["kty"] == "RSA":
        modulus = read_number("n")
        if read_number("e") in (3, 65537) and modulus % 2 and 2048 <= modulus.bit_length() <= 8192:
            return select("n", "e"), _RSA_ALGORITHMS
    elif key["kty"] == "EC":
        curve = {"P-256": ec.SECP256R1(), "P-384": ec.SECP384R1(), "P-521": ec.SECP521R1()}[
            key["crv"]
        ]
        ec.EllipticCurvePublicNumbers(read_number("x"), read_number("y"), curve).public_key()
        if max(read_number("x"), read_number("y")).bit_length() <= curve.key_size:
            return select("crv", "x", "y"), (_CURVES[key["crv"]],)
    elif key["kty"] == "OKP" and key["crv"] == "Ed25519" and len(_decode(key["x"])) == 32:
        return select("crv", "x"), ("EdDSA",)
    elif key["kty"] == "oct" and len(_decode(key["k"])) >= 32:
        return select("k"), _HMAC_ALGORITHMS
    raise ValueError("unsupported key")


def _decode(text: object) -> bytes:
    """Decode Base64url. Envoy, unlike Python, refuses unused bits that are not zero."""
    bare = text.rstrip("=") if isinstance(text, str) else ""
    data = base64.urlsafe_b64decode(f"{bare}==")
    if (
        not _BASE64URL.fullmatch(bare)
        or base64.urlsafe_b64encode(data).decode().rstrip("=") != bare
    ):
        raise ValueError("not Base64url")
    return data
