"""Share the controller's workers and connections fairly among namespaces.

Namespaces take turns in the reconcile queue. After a reconcile that takes more than 50 ms of CPU
time, its namespace waits for as long again. Registry lookups and the queries of rollout gates have
a limit for each namespace, and a total.
"""

import asyncio
import contextlib
from collections import OrderedDict
from collections.abc import AsyncIterator, Callable
from weakref import WeakValueDictionary

from ingressctl.api.refs import Ref


class NestedLimiter:
    """Limits concurrent work in total and for each prefix of a key, such as (namespace, host).

    Work queues at its most specific limit first. A namespace therefore never has more than its own
    limit ahead of another namespace, however much work it has.
    """

    def __init__(self, total: int, *per_prefix: int) -> None:
        self._limits = (total, *per_prefix)
        self._slots: WeakValueDictionary[tuple[str, ...], asyncio.Semaphore] = WeakValueDictionary()

    @contextlib.asynccontextmanager
    async def hold(self, *key: str) -> AsyncIterator[None]:
        """Wait for a slot and hold it."""
        async with contextlib.AsyncExitStack() as stack:
            for length, limit in reversed(list(enumerate(self._limits))):
                slots = self._slots.setdefault(key[:length], asyncio.Semaphore(limit))
                await stack.enter_async_context(slots)
            yield


class Pacer:
    """Limits the rate of work for each key, after a first burst."""

    def __init__(self, per_second: float, burst: int) -> None:
        self._spacing, self._allowance = 1 / per_second, burst / per_second
        self._busy_until: dict[str, float] = {}

    async def wait(self, key: str) -> None:
        """Return when the key's next piece of work may start."""
        while True:
            now = asyncio.get_running_loop().time()
            self._busy_until = {name: end for name, end in self._busy_until.items() if end > now}
            until = self._busy_until.get(key, now) + self._spacing
            if until - now <= self._allowance:
                self._busy_until[key] = until
                return
            await asyncio.sleep(until - now - self._allowance + self._spacing / 2)


class RoundRobin:
    """A queue in which namespaces take turns, and the objects of each keep their order."""

    def __init__(self) -> None:
        self._by_namespace: OrderedDict[str, OrderedDict[Ref, None]] = OrderedDict()

    def add(self, ref: Ref) -> None:
        """Append an object to its namespace's queue."""
        self._by_namespace.setdefault(ref.namespace, OrderedDict())[ref] = None

    def remove(self, ref: Ref) -> None:
        """Remove a queued object."""
        refs = self._by_namespace[ref.namespace]
        del refs[ref]
        if not refs:
            del self._by_namespace[ref.namespace]

    def pop(self, is_eligible: Callable[[str], bool]) -> Ref | None:
        """Remove and return the first object of the next eligible namespace, if there is one."""
        namespace = next(filter(is_eligible, self._by_namespace), None)
        if namespace is None:
            return None
        self._by_namespace.move_to_end(namespace)
        ref = next(iter(self._by_namespace[namespace]))
        self.remove(ref)
        return ref
