"""A public registry cannot send the controller to a private address.

Every server is on loopback. The tests declare 127.0.0.2 public, and resolve names themselves.
"""

import socket

import pytest
import pytest_asyncio
from aiohttp import web
from aiohttp.abc import AbstractResolver

from ingressctl.api.formats.image_references import ImageReference
from ingressctl.cluster.images import addresses, registry_client
from tests.unit.cluster.images.registry import BASIC, DIGEST, run_registry

PUBLIC, PRIVATE = "127.0.0.2", "127.0.0.1"
NAME = "registry.localhost"


class Resolver(AbstractResolver):
    """Answers with each address in turn, and then always with the last."""

    def __init__(self, *answers):
        self.answers = list(answers)

    async def resolve(self, host, port=0, family=socket.AF_INET):
        address = self.answers.pop(0) if len(self.answers) > 1 else self.answers[0]
        fields = {"family": socket.AF_INET, "proto": 0, "flags": socket.AI_NUMERICHOST}
        return [{"hostname": host, "host": address, "port": port, **fields}]

    async def close(self):
        pass


@pytest_asyncio.fixture
async def servers(monkeypatch):
    monkeypatch.setattr(addresses, "is_public", lambda host: host == PUBLIC)
    monkeypatch.setattr(registry_client, "_find_proxy", lambda _: None)
    async with run_registry(PUBLIC) as public, run_registry(PRIVATE) as private:
        yield public, private


def refer(registry, kind, url):
    async def handle(request):
        if request.headers.get("Authorization"):
            return web.Response(headers={"Docker-Content-Digest": DIGEST})
        if kind == "redirect":
            return web.Response(status=307, headers={"Location": f"{url}/v2/ml/iris/manifests/1"})
        return web.Response(status=401, headers={"WWW-Authenticate": f'Bearer realm="{url}/token"'})

    registry.override = handle


async def resolve(host, *answers):
    async with registry_client.open_sessions(Resolver(*answers)) as sessions:
        image = ImageReference(host, "ml/iris", "1")
        return await registry_client.resolve(sessions, image, [BASIC])


def by_name(registry):
    return f"{NAME}:{registry.host.rpartition(':')[2]}"


@pytest.mark.parametrize("kind", ["redirect", "realm"])
@pytest.mark.parametrize("is_named", [False, True])
async def test_a_private_target_is_refused(servers, kind, is_named):
    public, private = servers
    refer(public, kind, f"https://{by_name(private) if is_named else private.host}")
    with pytest.raises(registry_client.RegistryError, match="is a private address"):
        await resolve(public.host, PRIVATE)


@pytest.mark.parametrize("kind", ["redirect", "realm"])
async def test_a_name_cannot_be_rebound_to_a_private_address(servers, kind):
    public, private = servers
    refer(public, kind, f"http://{by_name(private)}")
    with pytest.raises(registry_client.RegistryError, match="is a private address"):
        await resolve(by_name(public), PUBLIC, PRIVATE)
    assert public.authorizations
    assert not private.authorizations


async def test_a_public_registry_may_refer_to_another(servers):
    public, _ = servers
    async with run_registry(PUBLIC) as mirror:
        refer(public, "redirect", f"http://{mirror.host}")
        assert await resolve(public.host, PUBLIC) == DIGEST


async def test_a_private_registry_may_use_a_public_token_service(servers, monkeypatch):
    monkeypatch.setattr(addresses, "is_loopback", lambda _: True)  # so that HTTP carries logins
    public, private = servers
    refer(private, "realm", f"http://{by_name(public)}")
    assert await resolve(by_name(private), PRIVATE, PUBLIC) == DIGEST
    assert public.authorizations == [BASIC]


async def test_a_proxy_is_not_asked_for_a_private_target(servers, monkeypatch):
    public, proxy = servers
    monkeypatch.setattr(
        registry_client,
        "_find_proxy",
        lambda url: f"http://{proxy.host}" if url.host == NAME else None,
    )
    refer(public, "redirect", f"https://{NAME}")
    with pytest.raises(registry_client.RegistryError, match="is a private address"):
        await resolve(public.host, PRIVATE)
    assert not proxy.authorizations
