"""Queued request bodies stay within a memory budget, and paused clients are served in turn."""

import asyncio

from ingressctl.dataplane.http.interfaces import Request, Response
from ingressctl.dataplane.http.server.backpressure import MAX_QUEUED_BYTES, Backlog
from tests.apiserver.replica import eventually
from tests.unit.dataplane.http.sockets import (
    FunctionEngine,
    connect_clients,
    limit_concurrency,
    post,
    run_server,
)

PART = MAX_QUEUED_BYTES // 4


class Reader:
    def __init__(self, size: int = PART) -> None:
        self.size = size
        self.disconnected = False
        self.reads = False

    def resume_reading(self) -> None:
        self.reads = True


def postponed(backlog: Backlog, number: int) -> list[Reader]:
    readers = [Reader() for _ in range(number)]
    for reader in readers:
        assert backlog.postpone(reader)
    return readers


def test_readers_are_read_while_there_is_room() -> None:
    backlog = Backlog()
    backlog.add(MAX_QUEUED_BYTES - 1)
    assert not backlog.postpone(Reader())
    backlog.add(1)
    assert backlog.postpone(Reader())


def test_new_reader_queues_behind_paused_readers() -> None:
    backlog = Backlog()
    backlog.add(MAX_QUEUED_BYTES)
    postponed(backlog, 1)
    backlog.remove(MAX_QUEUED_BYTES)
    assert backlog.postpone(Reader())


def test_readers_resume_as_space_frees_up() -> None:
    backlog = Backlog()
    backlog.add(MAX_QUEUED_BYTES)
    readers = postponed(backlog, 9)
    backlog.remove(2 * PART)
    for _ in range(3):
        backlog.resume_readers()
        assert [reader.reads for reader in readers] == [True] * 2 + [False] * 7
    backlog.record_arrival(PART)
    backlog.resume_readers()
    assert sum(reader.reads for reader in readers) == 3


def test_idle_readers_do_not_block_others() -> None:
    backlog = Backlog()
    backlog.add(MAX_QUEUED_BYTES)
    readers = postponed(backlog, 9)
    backlog.remove(MAX_QUEUED_BYTES)
    for expected in (4, 8, 9):
        backlog.expire_reservations()
        assert sum(reader.reads for reader in readers) == expected
    assert not backlog.postpone(Reader())


def test_disconnected_reader_is_skipped() -> None:
    backlog = Backlog()
    backlog.add(MAX_QUEUED_BYTES)
    readers = postponed(backlog, 3)
    readers[0].disconnected = True
    backlog.remove(PART)
    backlog.resume_readers()
    assert [reader.reads for reader in readers] == [False, True, False]
    backlog.resume_all()
    assert [reader.reads for reader in readers] == [False, True, True]
    assert len(backlog) == 0


CLIENTS, ROUNDS, BODY = 60, 4, b"x" * 200_000


async def test_clients_with_large_bodies_are_all_served_and_few_bodies_held() -> None:
    """60 clients keep sending 200 kB each. Only 2 MB of the 12 MB may be queued."""
    most = 0

    async def run(request: Request) -> Response:
        nonlocal most
        await asyncio.sleep(0.002)
        if request.target == b"/again":
            most = max(most, server.admission.backlog.queued_bytes)
        return Response(200, (), request.body[:1])

    async with (
        run_server(FunctionEngine(run), admission=limit_concurrency(2)) as (server, port),
        connect_clients(port, CLIENTS) as clients,
    ):
        for target in (b"/", *[b"/again"] * ROUNDS):
            for client in clients:
                client.send(post(BODY, target=target))
            answers = await asyncio.gather(*(client.answer() for client in clients))
            assert answers == [(200, b"x")] * CLIENTS
    assert MAX_QUEUED_BYTES / 2 < most < 2 * MAX_QUEUED_BYTES, (
        "a request that has started is read to the end"
    )


async def test_probes_do_not_wait_behind_bodies() -> None:
    held = asyncio.Event()

    async def run(request: Request) -> Response:
        if request.body:
            await held.wait()
        return Response(200, (), b"")

    large = b"x" * MAX_QUEUED_BYTES
    async with (
        run_server(FunctionEngine(run), admission=limit_concurrency(1)) as (server, port),
        connect_clients(port, 4) as (first, second, prober, other),
    ):
        prober.send(post(target=b"/readyz"))
        assert await prober.answer() == (200, b"")
        other.send(post())
        assert await other.answer() == (200, b"")
        for client in (first, second):
            client.send(post(large))
        await eventually("waits", lambda: server.admission.backlog.queued_bytes >= MAX_QUEUED_BYTES)
        prober.send(post(target=b"/readyz"))
        assert await asyncio.wait_for(prober.answer(), 1) == (200, b"")
        held.set()
        for client in (first, second):
            assert await client.answer() == (200, b"")


async def test_drain_serves_requests_of_paused_connections() -> None:
    """A connection that is not read looks idle, and its request must not be lost with it."""
    free = {target: asyncio.Event() for target in (b"/long", b"/short")}

    async def run(request: Request) -> Response:
        if request.target in free:
            await free[request.target].wait()
        return Response(200, (), b"done")

    async with (
        run_server(FunctionEngine(run), admission=limit_concurrency(2)) as (server, port),
        connect_clients(port, 4) as (first, short, *large),
    ):
        first.send(post(target=b"/long"))
        short.send(post(target=b"/short"))
        await eventually("two run", lambda: server.admission.running == 2)
        for client in large:
            client.send(post(b"x" * MAX_QUEUED_BYTES, target=b"/long"))
        await eventually("two wait", lambda: server.admission.waiting == 2)
        free[b"/short"].set()
        assert await short.answer() == (200, b"done")
        short.send(post(b"again"))
        assert (len(server.admission.backlog), server.admission.waiting) == (1, 1)
        drain = asyncio.create_task(server.drain())
        await eventually("two wait", lambda: server.admission.waiting == 2)
        free[b"/long"].set()
        for client in (short, first, *large):
            assert await client.answer() == (200, b"done")
        assert await drain == 0
