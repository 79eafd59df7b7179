"""Watch the Secrets of the namespaces that a ConfigMap lists, so a new team needs no restart.

The list grants nothing: RBAC still decides which Secrets the controller can read.
"""

import asyncio
import logging
from collections.abc import Callable, Container
from typing import NamedTuple

from ingressctl.api import dns
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.refs import Ref
from ingressctl.cluster.cache.cluster_cache import ClusterCache
from ingressctl.cluster.cache.informers import Informer

LOG = logging.getLogger("ingressctl.run")

KEY = "namespaces"
POLL_SECONDS = 0.2
ROLE_DELAY_SECONDS = 5.0
"""The wait before an added namespace is listed. Helm writes the ConfigMap before the Role."""


class _Watch(NamedTuple):
    """The informer of one namespace, and the task that runs it."""

    informer: Informer
    task: asyncio.Task[None]


class SecretWatches:
    """Runs an informer for each listed namespace, except the `watched` ones, which have one."""

    def __init__(
        self,
        config_map: Ref,
        cache: ClusterCache,
        *,
        watched: Container[str],
        create_informer: Callable[[str], Informer],
        on_stop: Callable[[Informer], None],
    ) -> None:
        self._config_map = config_map
        self._cache = cache
        self._watched = watched
        self._create_informer = create_informer
        self._on_stop = on_stop
        self._running: dict[str, _Watch] = {}
        self.started = asyncio.Event()
        """Set once the informers of the first list are registered with the cache."""

    @property
    def informers(self) -> list[Informer]:
        """The informers that are running."""
        return [watch.informer for watch in self._running.values()]

    async def run(self, stop: asyncio.Event) -> None:
        """Start and stop informers as the list changes, until cancelled."""
        cache = self._cache
        while not cache.has_synced:
            await asyncio.sleep(0.02)
        async with asyncio.TaskGroup() as group:
            while True:
                stored = cache.store.get_serialized(self._config_map)
                self._update(group, stop)
                self.started.set()
                while cache.store.get_serialized(self._config_map) == stored:
                    await asyncio.sleep(POLL_SECONDS)

    def _update(self, group: asyncio.TaskGroup, stop: asyncio.Event) -> None:
        obj = self._cache.store.get(self._config_map)
        if obj is None:
            LOG.warning(
                "the list of namespaces with Secrets is missing; keeping the current watches",
                extra={"keys": {"object": str(self._config_map)}},
            )
            return
        listed = set(filter(self._needs_watch, str(get_mapping(obj, "data").get(KEY, "")).split()))
        # Stop the watches of removed namespaces, then start those of added ones.
        for namespace in self._running.keys() - listed:
            informer, task = self._running.pop(namespace)
            task.cancel()
            informer.release_waiters()
            self._cache.unregister(informer)
            self._on_stop(informer)
        delay = ROLE_DELAY_SECONDS if self.started.is_set() else 0.0
        for namespace in sorted(listed - self._running.keys()):
            informer = self._create_informer(namespace)
            task = group.create_task(_run_later(informer, delay, stop))
            self._running[namespace] = _Watch(informer, task)

    def _needs_watch(self, namespace: str) -> bool:
        if dns.label_fault(namespace):
            keys = {"object": str(self._config_map), "entry": namespace[:80]}
            LOG.warning("ignoring an entry that is not a namespace name", extra={"keys": keys})
            return False
        return namespace not in self._watched


async def _run_later(informer: Informer, delay: float, stop: asyncio.Event) -> None:
    await asyncio.sleep(delay)
    await informer.run(stop)
