"""A model server with OpenAI's chat API, which records the requests that reach it."""

import asyncio
import contextlib
import json
from dataclasses import dataclass

from aiohttp import web

from tests.envoy import backends

USAGE = {
    "prompt_tokens": 11,
    "completion_tokens": 3,
    "total_tokens": 14,
    "prompt_tokens_details": {"cached_tokens": 8},
}


@dataclass
class Received:
    path: str
    headers: dict
    body: bytes


class MockServer:
    """Replies with its name once `resume` is set. A stream sends its first event regardless."""

    def __init__(self, name):
        self.name = name
        self.received = []
        self.delay = 0
        self.resume = asyncio.Event()
        self.resume.set()

    @contextlib.asynccontextmanager
    async def run(self):
        async with backends.serve(self.handle) as self.address:
            yield self

    async def handle(self, request):
        body = await request.content.read()
        headers = {name.lower(): value for name, value in request.headers.items()}
        self.received.append(Received(request.raw_path, headers, body))
        await asyncio.sleep(self.delay)
        if "/chat/" in request.path and b'"stream":true' in body.replace(b" ", b""):
            return await self._stream(request, json.loads(body))
        await self.resume.wait()
        message = {"role": "assistant", "content": self.name}
        return web.json_response({"choices": [{"index": 0, "message": message}], "usage": USAGE})

    async def _stream(self, request, sent):
        response = web.StreamResponse(headers={"Content-Type": "text/event-stream"})
        await response.prepare(request)
        for text in (self.name, ' says "completion_tokens": 999,'):
            await response.write(_format({"choices": [{"index": 0, "delta": {"content": text}}]}))
            await self.resume.wait()
        if (sent.get("stream_options") or {}).get("include_usage"):
            event = _format({"choices": [], "usage": USAGE})
            for start in range(0, len(event), 7):  # keys and counts span chunks
                await response.write(event[start : start + 7])
                await asyncio.sleep(0.002)
        await response.write_eof(b"data: [DONE]\n\n")
        return response


def _format(event):
    return f"data: {json.dumps(event)}\n\n".encode()
