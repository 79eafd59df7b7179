"""Protect routes with API keys and tokens, and call them."""

from ingressctl.api.records import replace
from ingressctl.core.access.policy import CLIENT_HEADER
from ingressctl.core.model import Access, Jwt
from ingressctl.core.snapshot import Snapshot
from tests.access import builders
from tests.access.builders import AUDIENCE, ISSUER
from tests.envoy import route_builders as build

HOLDER = build.owner("m").ref
KEYS = Access(HOLDER, api_keys="keys")
TOKENS = Access(HOLDER, jwt=Jwt(ISSUER, (AUDIENCE,), jwks_secret="jwks"))
ALICE, BOB = {"x-api-key": "key-of-alice"}, {"Authorization": "Bearer key-of-bob"}
OPEN = build.route("open", build.group("open.org", build.to("open")))


def protect(access, *groups, name="m", **fields):
    groups = groups or (build.group(f"{name}.org", build.to(name)),)
    return replace(build.route(name, *groups), access=access, **fields)


async def put_secrets(rig, keys=None, jwks=""):
    world = Snapshot.of(
        [builders.secret("keys", keys, "ns"), builders.secret("jwks", {"jwks.json": jwks}, "ns")]
    )
    changes = rig.book.configure(rig.book.options, world)
    await rig.gateway.publish(changes)
    return changes


async def call(rig, headers, host="m.org", path="/", method="GET"):
    """Return the status, and the client's name as the backend received it."""
    status, seen = await rig.ask(method, path, host, headers)
    received = seen.get("headers", {})
    assert host == "open.org" or received.keys().isdisjoint({"authorization", "x-api-key"})
    return status, received.get(CLIENT_HEADER)


def bearer(token):
    return {"Authorization": f"Bearer {token}"}
