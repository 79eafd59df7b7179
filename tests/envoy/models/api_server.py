"""A model server with the Responses, Messages and audio APIs."""

import json

from aiohttp import web

from tests.envoy.models.mock_server import MockServer, Received

CACHED_USAGE = {"input_tokens": 1, "cache_read_input_tokens": 33, "output_tokens": 2}


class ApiServer(MockServer):
    """Stores its responses in memory, as vLLM does. A response with the input "wait" is held."""

    def __init__(self, name):
        super().__init__(name)
        self._stored = set()

    async def handle(self, request):
        if request.path == "/v1/chat/completions":
            return await super().handle(request)
        if request.content_type == "multipart/form-data":
            form = await request.post()
            return web.json_response({"text": f"{form['model']}: {len(form['file'].file.read())}"})
        sent = await request.json()
        self.received.append(Received(request.path, dict(request.headers), b""))
        if request.path in ("/v1/responses", "/v1/responses/compact"):
            return await self._respond(sent)
        if request.path == "/v1/messages":
            return self._reply_with_message(sent)
        if request.path == "/v1/audio/speech":
            return web.Response(body=b"RIFF", content_type="audio/wav")
        return web.json_response({"input_tokens": 7})

    async def _respond(self, sent):
        if sent.get("previous_response_id") not in (None, *self._stored):
            return web.json_response({"error": {"message": "no such response"}}, status=404)
        if sent["input"] == "wait":
            await self.resume.wait()
        name = f"resp_{self.name.replace('/', '_')}_{len(self._stored)}"
        self._stored.add(name)
        return web.json_response(
            {"id": name, "object": "response", "model": self.name, "output": []}
        )

    def _reply_with_message(self, sent):
        message = {"type": "message", "role": "assistant", "content": [], "usage": CACHED_USAGE}
        if not sent.get("stream"):
            return web.json_response(message)
        usage = {**CACHED_USAGE, "cache_creation_input_tokens": 100, "output_tokens": 0}
        events = (
            {"type": "message_start", "message": {**message, "usage": usage}},
            {"type": "message_delta", "delta": {}, "usage": {"output_tokens": 5}},
            {"type": "message_stop"},
        )
        text = "".join(f"event: {event['type']}\ndata: {json.dumps(event)}\n\n" for event in events)
        return web.Response(text=text, content_type="text/event-stream")
