"""Network namespaces: one with a bridge for the node, and one for each pod.

Pods have /32 addresses, so all packets are routed through the node. This lets nftables reverse its
NAT on replies, even between two pods.
"""

import asyncio
import contextlib
import json
import os
import shutil
import signal
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from e2e.pods.network import addresses, commands

PREFIX = "ingressctl-"
HOST_LINK = "ingressctl0"
# Without a fixed MAC, a bridge takes the lowest of its ports. A new pod could change it, and the
# others would use the stale one until their ARP entries expire half a minute later.
BRIDGE_MAC = "02:00:0a:f4:00:01"
RESOLVERS = Path("/etc/netns")


@dataclass(frozen=True, slots=True)
class Sandbox:
    """A pod's network namespace, veth link and IP address."""

    namespace: str
    link: str
    address: str


class Node:
    """The node's network and its pod sandboxes. Methods raise CommandError."""

    def __init__(self, hosts: Sequence[str] = ()) -> None:
        self.hosts = (addresses.HOST, *hosts)
        self._run = f"{PREFIX}{os.getpid()}"
        self._name = f"{self._run}.node"
        self._addresses = addresses.AddressPool()
        self._count = 0

    async def start(self) -> None:
        """Clean up after crashed runs, then create the bridge and the link to the host."""
        await sweep()
        await commands.run("ip", "netns", "add", self._name)
        await commands.run_ip(
            "link set lo up",
            f"link add pods address {BRIDGE_MAC} type bridge",
            f"addr add {addresses.NODE}/16 dev pods",
            "link set pods up",
            # Without a route a connection to a Service without endpoints would not be refused.
            f"route add {addresses.SERVICES} dev pods",
            inside=self._name,
        )
        await self.run("sh", "-c", _SETTINGS)
        await commands.run_ip(
            f"link add {HOST_LINK} type veth peer name host netns {self._name}",
            *(f"addr add {address}/32 dev {HOST_LINK}" for address in self.hosts),
            f"link set {HOST_LINK} up",
            f"route add {addresses.NODE} dev {HOST_LINK} src {addresses.HOST}",
            *(
                f"route add {net} via {addresses.NODE} src {addresses.HOST}"
                for net in (addresses.PODS, addresses.SERVICES)
            ),
        )
        await commands.run_ip("link set host master pods", "link set host up", inside=self._name)

    async def run(self, *command: str, text: str = "") -> str:
        """Run a command in the node's namespace and return its output."""
        return await commands.run("ip", "netns", "exec", self._name, *command, text=text)

    async def add(self, pod: str, *, namespace: str) -> Sandbox:
        """Create a sandbox for a pod."""
        self._count += 1
        link = f"pod{self._count}"
        sandbox = Sandbox(f"{self._run}.{link}.{namespace}.{pod}", link, self._addresses.take())
        _write_resolver(sandbox.namespace, namespace)
        await commands.run("ip", "netns", "add", sandbox.namespace)
        await commands.run_ip(
            f"link add {link} type veth peer name eth0 netns {sandbox.namespace}",
            f"link set {link} master pods",
            f"link set {link} up",
            inside=self._name,
        )
        await commands.run_ip(
            "link set lo up",
            f"addr add {sandbox.address}/32 dev eth0",
            "link set eth0 up",
            f"route add {addresses.NODE} dev eth0 scope link",
            f"route add default via {addresses.NODE}",
            inside=sandbox.namespace,
        )
        return sandbox

    async def remove(self, sandbox: Sandbox) -> None:
        """Kill a sandbox's processes and delete it."""
        await _remove(sandbox.namespace)
        self._addresses.give_back(sandbox.address)

    async def stop(self) -> None:
        """Delete all namespaces of this run."""
        await sweep(f"{self._run}.")


# Packets leave through the bridge they arrived on, so the node must not send ICMP redirects. The
# bridge must also leave Service NAT to the node, because it does not hairpin.
_SETTINGS = """
cd /proc/sys/net
echo 1 > ipv4/ip_forward
for each in all default pods; do echo 0 > ipv4/conf/$each/send_redirects; done
test ! -e bridge/bridge-nf-call-iptables || echo 0 > bridge/bridge-nf-call-iptables
"""


async def find_for_pod(namespace: str, pod: str) -> str:
    """Return the network namespace of a running pod, or "" if there is none."""
    return next(
        (name for name in await list_names() if name.split(".", 2)[2:] == [f"{namespace}.{pod}"]),
        "",
    )


async def list_names() -> list[str]:
    """Return the network namespaces of all runs on this machine."""
    listed = json.loads(await commands.run("ip", "-json", "netns", "list") or "[]")
    return sorted(entry["name"] for entry in listed if entry["name"].startswith(PREFIX))


async def sweep(prefix: str = PREFIX) -> None:
    """Delete the namespaces with this prefix and kill their processes."""
    for name in await list_names():
        if name.startswith(prefix):
            await _remove(name)
    with contextlib.suppress(commands.CommandError):
        await commands.run("ip", "link", "del", HOST_LINK)


async def _remove(namespace: str) -> None:
    with contextlib.suppress(commands.CommandError):
        await _kill_processes(namespace)
        await commands.run("ip", "netns", "del", namespace)
    shutil.rmtree(RESOLVERS / namespace, ignore_errors=True)


async def _kill_processes(namespace: str) -> None:
    for _ in range(50):
        pids = (await commands.run("ip", "netns", "pids", namespace)).split()
        if not pids:
            return
        for pid in pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(int(pid), signal.SIGKILL)
        await asyncio.sleep(0.02)


def _write_resolver(sandbox: str, namespace: str) -> None:
    folder = RESOLVERS / sandbox
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "resolv.conf").write_text(
        f"search {namespace}.svc.cluster.local svc.cluster.local cluster.local\n"
        f"nameserver {addresses.HOST}\n"
        "options ndots:5\n"
    )
