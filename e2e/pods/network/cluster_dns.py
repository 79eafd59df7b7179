"""A DNS server for names under cluster.local.

A Service resolves to its ClusterIP. A headless Service resolves to its ready pods, which also have
their own hostnames, and an ExternalName is a CNAME. No other names exist.
"""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, cast

import dnslib

from e2e.pods.network import addresses, services

ZONE = ("svc", "cluster", "local")
TTL = 1


@dataclass(frozen=True, slots=True)
class Record:
    """The addresses or CNAME target of a name."""

    addresses: tuple[str, ...] = ()
    alias: str = ""


def lookup(
    name: str, *, known: Sequence[Mapping[str, Any]], slices: Sequence[Mapping[str, Any]]
) -> Record | None:
    """Resolve a name, or return None if it does not exist."""
    labels = tuple(name.rstrip(".").lower().split("."))
    if labels[-3:] != ZONE or len(labels) not in {5, 6}:
        return None
    *pod, service, namespace = labels[:-3]
    for item in known:
        meta = item["metadata"]
        if (meta["name"], meta["namespace"]) == (service, namespace):
            matching = services.find_slices(slices, namespace, service)
            return (
                _resolve_pod(pod[0], matching) if pod else _resolve_service(item["spec"], matching)
            )
    return None


def _resolve_service(spec: Mapping[str, Any], slices: list[Mapping[str, Any]]) -> Record:
    if spec.get("type") == "ExternalName":
        return Record(alias=spec["externalName"])
    if spec.get("clusterIP", "None") != "None":
        return Record((spec["clusterIP"],))
    return Record(_list_addresses(services.list_endpoints(slices)))


def _resolve_pod(hostname: str, slices: list[Mapping[str, Any]]) -> Record | None:
    matching = [
        item for item in services.list_endpoints(slices) if item.get("hostname") == hostname
    ]
    return Record(_list_addresses(matching)) if matching else None


def _list_addresses(endpoints: list[Mapping[str, Any]]) -> tuple[str, ...]:
    return tuple(sorted(address for item in endpoints for address in item["addresses"]))


def build_reply(query: bytes, find: Callable[[str], Record | None]) -> bytes:
    """Return the wire-format reply to a query."""
    request = dnslib.DNSRecord.parse(query)
    reply = request.reply()
    reply.header.aa = 1
    name = str(request.q.qname)
    record = find(name)
    if record is None:
        reply.header.rcode = dnslib.RCODE.NXDOMAIN
        return bytes(reply.pack())
    owner = name
    if record.alias:
        _add(reply, owner, dnslib.QTYPE.CNAME, dnslib.CNAME(record.alias))
        owner = record.alias
        record = find(owner) or Record()
    if request.q.qtype == dnslib.QTYPE.A:
        for address in record.addresses:
            _add(reply, owner, dnslib.QTYPE.A, dnslib.A(address))
    return bytes(reply.pack())


def _add(reply: dnslib.DNSRecord, name: str, kind: int, data: Any) -> None:
    reply.add_answer(dnslib.RR(name, kind, rdata=data, ttl=TTL))


class _Server(asyncio.DatagramProtocol):
    def __init__(self, find: Callable[[str], Record | None]) -> None:
        self._find = find
        self._transport: asyncio.DatagramTransport | None = None

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast("asyncio.DatagramTransport", transport)

    def datagram_received(self, data: bytes, addr: Any) -> None:
        assert self._transport is not None
        try:
            self._transport.sendto(build_reply(data, self._find), addr)
        except dnslib.DNSError:
            return  # ignore malformed queries


async def serve(find: Callable[[str], Record | None]) -> asyncio.DatagramTransport:
    """Serve DNS on the host's bridge address."""
    loop = asyncio.get_running_loop()
    transport, _ = await loop.create_datagram_endpoint(
        lambda: _Server(find), local_addr=(addresses.HOST, 53)
    )
    return transport
