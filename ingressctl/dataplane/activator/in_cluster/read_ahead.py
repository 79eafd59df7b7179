"""Hold a request while Envoy reads its body.

Envoy stops reading a request that its first ext_proc filter holds. To lift that limit, the request
is passed on to a second filter, on a route with a larger buffer. The second filter's stream names
the endpoint, and the first one still reports the response.
"""

import asyncio

from ingressctl.dataplane.activator.ext_proc import Request, Target


class ReadAheadRequest(Request):
    """Stands in for a request on its first stream."""

    __slots__ = ("_target",)

    def __init__(self, first: Request, request_id: str, limit: int) -> None:
        super().__init__(first.call, first.headers, has_body=True)
        self._target: asyncio.Future[Target] = asyncio.get_running_loop().create_future()
        first.read_ahead(limit, request_id)

    def forward(self, target: Target, *, reports_start: bool = False) -> None:
        """Send the request on. The start of its response is always reported."""
        if not self._target.cancelled():
            self._target.set_result(target)

    async def serve_second_stream(self, second: Request) -> None:
        """Hold the request until it is forwarded."""
        second.forward(await self._target)
