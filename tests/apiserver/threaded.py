"""Run the API server in a thread with scripted responses, for tests of synchronous commands."""

import asyncio
import json
import threading
from collections.abc import Awaitable, Callable, Iterable, Mapping
from typing import Any

from aiohttp import web

from tests.apiserver.api_resources import Kind
from tests.apiserver.field_ownership import Object
from tests.apiserver.request_info import RequestInfo
from tests.apiserver.server import ApiServer
from tests.apiserver.statuses import StatusError
from tests.apiserver.store import key_of

CUT, HOLD = "cut", "hold"
"""Watch script markers: drop the connection within an event, or keep it open and idle."""
RESOURCE_VERSION = 100


class ThreadedApiServer(ApiServer):
    """A context manager. Tests edit its attributes between commands."""

    namespace = "team"

    def __init__(self, manifests: Iterable[Object] = ()) -> None:
        super().__init__()
        self.page = 20
        self.objects.version = RESOURCE_VERSION
        self.manifests = list(manifests)
        """The objects, which are served verbatim. Requests do not change them."""
        self.groups = ("serving.kserve.io", "apps", "gateway.networking.k8s.io")
        """The API groups that are served in addition to the core group."""
        self.errors: dict[str, int] = {}
        """The status code of every request for a plural."""
        self.transient_errors: dict[str, list[int]] = {}
        """The status codes of the next requests for a plural."""
        self.watch_scripts: dict[str, list[list[Any]]] = {}
        """The successive watches of a plural: a status code, or events and markers."""
        self.requests: list[tuple[str, str, Mapping[str, str]]] = []
        """The method, path with query, and headers of each request."""
        self.proxy: Callable[[str, web.Request], Awaitable[web.Response]] | None = None
        """Stands in for the pod or Service ``NAME:PORT`` behind the subresource `proxy`."""

    def __enter__(self) -> ThreadedApiServer:
        self._loop = asyncio.new_event_loop()
        self._loop.run_until_complete(self.__aenter__())
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        asyncio.run_coroutine_threadsafe(self.__aexit__(None, None, None), self._loop).result()
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()

    def store(self, event: Mapping[str, Any]) -> None:
        """Apply a watch event so that later lists reflect it."""
        if event["type"] in ("ADDED", "MODIFIED", "DELETED"):
            kept = [obj for obj in self.manifests if key_of(obj) != key_of(event["object"])]
            self.manifests = kept if event["type"] == "DELETED" else [*kept, event["object"]]

    async def _dispatch(self, info: RequestInfo) -> web.StreamResponse:
        self.requests.append((info.request.method, info.request.raw_path, info.request.headers))
        if self.proxy and info.subresource == "proxy":
            return await self.proxy(info.name, info.request)
        self.objects.restore(self.manifests)
        return await super()._dispatch(info)

    def _authorize(self, info: RequestInfo) -> None:
        super()._authorize(info)
        if self.transient_errors.get(info.plural):
            raise StatusError(self.transient_errors[info.plural].pop(0), "try again")
        if info.plural in self.errors:
            raise StatusError(self.errors[info.plural], f"{info.plural} is forbidden")
        match self.watch_scripts.get(info.plural):
            case [[int(code)], *rest] if info.verb == "watch":
                self.watch_scripts[info.plural] = rest
                raise StatusError(code, "watch refused")

    def _get_versions(self, kind: Kind) -> tuple[str, ...]:
        return super()._get_versions(kind) if kind.group in ("", *self.groups) else ()

    def _build_list_item(self, info: RequestInfo, obj: Object) -> Object:
        """Omit the type, as a real server does for built-in kinds."""
        return {key: value for key, value in obj.items() if key not in ("apiVersion", "kind")}

    async def _serve_watch(
        self, info: RequestInfo, response: web.StreamResponse
    ) -> web.StreamResponse:
        scripts = self.watch_scripts.get(info.plural)
        await response.prepare(info.request)
        for event in scripts.pop(0) if scripts else [HOLD]:
            if event == HOLD:
                await asyncio.Event().wait()
            elif event == CUT:
                await response.write(b'{"type": ')
                info.request.transport.close()
            else:
                self.store(event)
                await response.write(json.dumps(event).encode() + b"\n")
        return response
