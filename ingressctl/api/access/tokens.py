"""Verify a JWT as the gateway does, for `explain`."""

import base64
import hmac
from collections.abc import Collection, Mapping
from contextlib import suppress
from datetime import datetime
from http import HTTPStatus
from typing import Any

import orjson
from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, padding, rsa, utils

CLOCK_SKEW_SECONDS = 60

_HASHES = {"256": hashes.SHA256(), "384": hashes.SHA384(), "512": hashes.SHA512()}
_CURVES = {"P-256": ec.SECP256R1(), "P-384": ec.SECP384R1(), "P-521": ec.SECP521R1()}


class TokenError(ValueError):
    """The gateway answers the token with `status`."""

    def __init__(self, problem: str, status: int = HTTPStatus.UNAUTHORIZED) -> None:
        super().__init__(problem)
        self.status = int(status)


def select_issuer(token: str, issuers: Collection[str]) -> str:
    """Return the one of `issuers` that the token names, without verifying it. Raises TokenError."""
    try:
        issuer = orjson.loads(_decode(token.split(".")[1])).get("iss")
    except ValueError, IndexError, AttributeError:
        raise TokenError("the token is not a JWT") from None
    if not isinstance(issuer, str) or issuer not in issuers:
        raise TokenError(f"the token's issuer is not {' or '.join(issuers)}")
    return issuer


def verify(
    token: str, issuer: str, audiences: Collection[str], jwks: str | None, now: datetime
) -> Mapping[str, Any]:
    """Return the claims. Without `jwks`, the signature is not checked. Raises TokenError."""
    signed, _, signature = token.rpartition(".")
    try:
        header, claims = (dict(orjson.loads(_decode(part))) for part in signed.split("."))
        starts, ends = float(claims.get("nbf", 0)), float(claims.get("exp") or "inf")
        audience = claims.get("aud", ())
        named = {audience} if isinstance(audience, str) else set(audience)
        accepted = not set(map(_trim, audiences)).isdisjoint(map(_trim, named))
    except ValueError, TypeError, AttributeError:
        raise TokenError("the token is not a JWT") from None
    if claims.get("iss") != issuer:
        raise TokenError(f"the token's issuer is not {issuer}")
    if not starts - CLOCK_SKEW_SECONDS <= now.timestamp() <= ends + CLOCK_SKEW_SECONDS:
        raise TokenError("the token has expired or is not valid yet")
    if not accepted:
        problem = f"the token has none of the audiences {', '.join(audiences)}"
        raise TokenError(problem, HTTPStatus.FORBIDDEN)
    keys = orjson.loads(jwks)["keys"] if jwks is not None else None
    if keys and not any(_is_signed_by(key, header, signed.encode(), signature) for key in keys):
        raise TokenError("no signing key matches the token's signature")
    return claims


def _trim(audience: str) -> str:
    """Remove an audience's scheme and trailing slash, which Envoy ignores."""
    return audience.removeprefix("http://").removeprefix("https://").removesuffix("/")


def _decode(text: str) -> bytes:
    return base64.urlsafe_b64decode(f"{text}==")


def _is_signed_by(
    key: Mapping[str, str], header: Mapping[str, Any], data: bytes, text: str
) -> bool:
    algorithm, key_id = str(header.get("alg")), header.get("kid")
    if key.get("alg", algorithm) != algorithm or (key_id and key.get("kid", key_id) != key_id):
        return False
    with suppress(InvalidSignature, ValueError, KeyError):
        _check_signature(key, algorithm, data, _decode(text))
        return True
    return False


def _check_signature(key: Mapping[str, str], algorithm: str, data: bytes, signature: bytes) -> None:
    def read(name: str) -> int:
        return int.from_bytes(_decode(key[name]))

    match key["kty"], algorithm[:2]:
        case "OKP", "Ed":
            ed25519.Ed25519PublicKey.from_public_bytes(_decode(key["x"])).verify(signature, data)
        case "RSA", "RS" | "PS" as family:
            digest = _HASHES[algorithm[2:]]
            pss = padding.PSS(padding.MGF1(digest), padding.PSS.DIGEST_LENGTH)
            public = rsa.RSAPublicNumbers(read("e"), read("n")).public_key()
            public.verify(signature, data, pss if family == "PS" else padding.PKCS1v15(), digest)
        case "EC", "ES":
            half = len(signature) // 2
            pair = map(int.from_bytes, (signature[:half], signature[half:]))
            point = ec.EllipticCurvePublicNumbers(read("x"), read("y"), _CURVES[key["crv"]])
            method = ec.ECDSA(_HASHES[algorithm[2:]])
            point.public_key().verify(utils.encode_dss_signature(*pair), data, method)
        case "oct", "HS" if (
            hmac.digest(_decode(key["k"]), data, f"sha{algorithm[2:]}") == signature
        ):
            pass
        case _:
            raise InvalidSignature
