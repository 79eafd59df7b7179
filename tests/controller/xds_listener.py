"""An xDS client that records what a controller serves."""

import asyncio
from collections.abc import Callable, Iterable, Mapping

from ingressctl.api.refs import Ref
from ingressctl.cluster.controller.manager_config import ManagerConfig
from ingressctl.core.model import Route
from ingressctl.core.results.outcome import PrunePolicy
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from tests.apiserver.replica import build_config


class Listener:
    """A fake xDS sink that records what would be served, and from when."""

    unready = ""

    def __init__(self) -> None:
        self.routes: dict[Ref, tuple[Route, ...]] = {}
        self.hosts: dict[Ref, set[str]] = {}
        self.at_first: dict[Ref, tuple[Route, ...]] | None = None

    def start(self, world: Snapshot, wake: Callable[[Ref], None]) -> None:
        """Nothing is looked at."""

    def set_certificates(self, data: Mapping[str, bytes], host: str) -> None:
        """Nobody is served."""

    async def serve(self) -> None:
        await asyncio.Event().wait()

    async def stop(self) -> None:
        """Nothing was started."""

    def handle_change(self, ref: Ref) -> None:
        """Nothing has endpoints."""

    def set_routes(
        self, owner: Ref, routes: tuple[Route, ...], keep: PrunePolicy, *, hosts: Iterable[str]
    ) -> None:
        self.hosts[owner] = set(hosts)
        self.routes[owner] = routes

    def get_routes(self, owner: Ref) -> tuple[Route, ...]:
        return self.routes.get(owner, ())

    def forget(self, owner: Ref) -> None:
        self.routes.pop(owner, None)

    def complete(self) -> None:
        self.at_first = dict(self.routes)

    def has_unacked_routes(self, owner: Ref) -> bool:
        return False

    def is_draining(self, owner: Ref, service: tuple[str, str]) -> bool:
        return False


def envoy() -> ManagerConfig:
    settings = Settings(write=frozenset({"routes", "workloads"}), provider="envoy")
    return build_config("envoy", settings=settings)
