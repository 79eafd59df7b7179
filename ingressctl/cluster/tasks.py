"""Run or cancel several asyncio tasks, so that none outlives its caller."""

import asyncio
from collections.abc import Awaitable, Callable, Collection, Iterable
from typing import Any


async def map_all[T, R](
    function: Callable[[T], Awaitable[R]], items: Iterable[T], limit: int
) -> list[R]:
    """Call `function` for `limit` items at a time.

    After an error no further call starts. It is raised once the running ones have ended.
    """
    slots = asyncio.Semaphore(limit)
    errors: list[Exception] = []

    async def call(item: T) -> R:
        async with slots:
            if errors:
                raise errors[0]
            try:
                return await function(item)
            except Exception as error:
                errors.append(error)
                raise

    tasks = [asyncio.create_task(call(item)) for item in items]
    await asyncio.gather(*tasks, return_exceptions=True)
    return [task.result() for task in tasks]


async def cancel_all(tasks: Collection[asyncio.Future[Any]]) -> None:
    """Cancel the tasks and wait for them to end, ignoring their errors."""
    for task in tasks:
        task.cancel()
    await asyncio.gather(*tasks, return_exceptions=True)
