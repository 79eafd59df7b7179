"""The HTTP front end of the in-memory API server.

Tests can forbid verbs, install and remove CRDs, compact the history, disconnect or stall watches
and inject responses through `faults`. `counts` and `log` record the requests.
"""

import asyncio
import json
from collections import Counter
from collections.abc import Awaitable, Callable
from email.utils import format_datetime
from pathlib import Path
from types import TracebackType
from typing import Any, NamedTuple

import yaml
from aiohttp import web

from tests.apiserver import api_resources, field_ownership
from tests.apiserver.api_resources import GroupResource, Kind
from tests.apiserver.request_info import RequestInfo
from tests.apiserver.statuses import StatusError, build_status
from tests.apiserver.store import Key, Storage, key_of
from tests.apiserver.watches import Watches

PAGE = 500
WRITES = frozenset({"create", "update", "patch", "delete"})


class AuditEntry(NamedTuple):
    """A request and the status code of its response."""

    user: str
    verb: str
    plural: str
    name: str
    status: int
    at: float
    manager: str = ""
    namespace: str = ""


class ApiServer:
    """An async context manager. `absent` kinds are not served until `bring` is called."""

    namespace = "kserve"
    """The default namespace of the kubeconfig."""

    def __init__(self, *, absent: tuple[GroupResource, ...] = (), bookmarks: float = 0.2) -> None:
        self.objects = Storage()
        self.watches = Watches(self.objects, bookmarks=bookmarks)
        self.absent = set(absent)
        self.versions: dict[str | GroupResource, tuple[str, ...]] = {}
        """Overrides the served versions of an API group, or of one of its resources."""
        self.forbidden: set[tuple[str, str]] = set()
        """(verb, plural) pairs that are refused with 403; "*" is any."""
        self.only_in = ""
        """If set, requests outside this namespace are forbidden."""
        self.closed: set[str] = set()
        """Namespaces in which every request is forbidden."""
        self.tokens: set[str] = set()
        """Valid bearer tokens. If empty, authentication is off."""
        self.faults: list[Callable[[str, str], web.StreamResponse | None]] = []
        """Hooks called with verb and plural. A response they return replaces the real one."""
        self.warnings: list[str] = []
        self.admit: Callable[[dict[str, Any]], dict[str, Any]] | None = None
        """Defaults the object of a dry run, or raises StatusError. Without it, those fail."""
        self.log: list[AuditEntry] = []
        self.page = PAGE
        self.url = ""
        self._unpaused = asyncio.Event()
        self._unpaused.set()
        self._waiting: list[tuple[str, str]] = []
        self._pages: dict[str, tuple[int, list[dict[str, Any]]]] = {}

    async def __aenter__(self) -> ApiServer:
        app = web.Application(client_max_size=1 << 26)
        app.router.add_route("*", "/{path:.*}", self._handle)
        self._runner = web.AppRunner(
            app, access_log=None, shutdown_timeout=0.1, handler_cancellation=True
        )
        await self._runner.setup()
        site = web.TCPSite(self._runner, "127.0.0.1", 0)
        await site.start()
        self.url = f"http://127.0.0.1:{self._runner.addresses[0][1]}"
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        fault: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.resume()
        self.watches.cut()
        await self._runner.cleanup()

    @property
    def counts(self) -> Counter[tuple[str, str]]:
        """Requests by verb and plural."""
        return Counter((entry.verb, entry.plural) for entry in self.log)

    @property
    def written(self) -> list[AuditEntry]:
        """Write requests, excluding Leases and Events."""
        ignored = ("leases", "events")
        return [entry for entry in self.log if entry.verb in WRITES and entry.plural not in ignored]

    def refused(self, verb: str, plural: str) -> int:
        """Count the failed requests with this verb and resource."""
        matching = (entry for entry in self.log if (entry.verb, entry.plural) == (verb, plural))
        return sum(entry.status >= 400 for entry in matching)

    @property
    def places(self) -> set[str]:
        """The namespaces that were accessed; "" means cluster-wide."""
        return {entry.namespace for entry in self.log if entry.verb != "discover"}

    @property
    def work(self) -> int:
        """The number of requests, excluding periodic Lease traffic."""
        return sum(entry.plural != "leases" for entry in self.log)

    def put(self, *objects: dict[str, Any], manager: str = "kubectl") -> None:
        """Create or update objects as a user, including their status."""
        for supplied in objects:
            kind, key, obj = (
                api_resources.get_kind(supplied),
                key_of(supplied),
                json.loads(json.dumps(supplied)),
            )
            if self.objects.find(key) is None:
                self.objects.create(kind, obj, manager)
            else:
                self.objects.update(kind, key, {**self.objects.get(key), **obj}, manager, "")
            if "status" in supplied:
                self.objects.update(kind, key, {"status": obj["status"]}, manager, "status")

    def patch(self, kind: str, name: str, patch: dict[str, Any], **more: str) -> None:
        """Merge-patch an object. Keywords: `namespace`, `manager`, `subresource`."""
        found, key = self._resolve(kind, name, more.get("namespace", "team-a"))
        result = field_ownership.merge_patch(self.objects.get(key), patch)
        manager, subresource = more.get("manager", "kubectl"), more.get("subresource", "")
        result["metadata"].pop("resourceVersion", None)
        self.objects.update(found, key, result, manager, subresource)

    def get(self, kind: str, name: str, namespace: str = "team-a") -> dict[str, Any] | None:
        """Return an object, or None if it does not exist."""
        return self.objects.find(self._resolve(kind, name, namespace)[1])

    def list_events(self, namespace: str = "") -> list[dict[str, Any]]:
        """Return the Events of a namespace, or of all namespaces."""
        return self.objects.select(("events.k8s.io", "events"), namespace)

    def delete(self, kind: str, name: str, namespace: str = "team-a") -> None:
        """Delete an object and its dependents."""
        self.objects.delete(self._resolve(kind, name, namespace)[1], {})

    def bring(self, *resources: GroupResource) -> None:
        """Install the CRDs of these resources."""
        self.absent -= set(resources)

    def take(self, *resources: GroupResource) -> None:
        """Remove the CRDs of these resources, and their objects."""
        self.objects.vanish(resources)
        self.absent |= set(resources)
        self.watches.cut(resources)

    def kubeconfig(
        self, path: Path, *, token: str = "secret", url: str = "", namespace: str = ""
    ) -> Path:
        """Write a kubeconfig for this server, or for a proxy at `url`."""
        context = {"cluster": "here", "user": "me", "namespace": namespace or self.namespace}
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": "one",
            "clusters": [{"name": "here", "cluster": {"server": url or self.url}}],
            "users": [{"name": "me", "user": {"token": token}}],
            "contexts": [{"name": "one", "context": context}],
        }
        path.write_text(yaml.safe_dump(config))
        return path

    def pause(self) -> None:
        """Block requests until `resume` is called or the client disconnects."""
        self._unpaused.clear()

    def waiting(self, verb: str, plural: str) -> int:
        """Count the requests that are blocked by `pause`."""
        return self._waiting.count((verb, plural))

    def resume(self) -> None:
        """Serve requests again, including the blocked ones."""
        self._unpaused.set()

    def _resolve(self, kind: str, name: str, namespace: str) -> tuple[Kind, Key]:
        """Find the first kind with this name; ``plural.group`` is unambiguous."""
        found = next(
            item
            for item in api_resources.ALL_KINDS
            if kind in (item.kind, item.plural, f"{item.plural}.{item.group}")
        )
        return found, (found.place, namespace if found.namespaced else "", name)

    async def _handle(self, request: web.Request) -> web.StreamResponse:
        info = RequestInfo(request)
        self._waiting.append((info.verb, info.plural))
        try:
            await self._unpaused.wait()
        finally:
            self._waiting.remove((info.verb, info.plural))
        response = await self._dispatch(info)
        response.headers.setdefault("Date", format_datetime(self.objects.now(), usegmt=True))
        user = request.headers.get("Authorization", "").rpartition(" ")[2]
        at = asyncio.get_running_loop().time()
        manager = request.query.get("fieldManager", "")
        what = (info.verb, info.plural, info.name)
        self.log.append(AuditEntry(user, *what, response.status, at, manager, info.namespace))
        if info.verb == "watch" and response.status == 200:
            return await self._serve_watch(info, response)
        return response

    async def _serve_watch(
        self, info: RequestInfo, response: web.StreamResponse
    ) -> web.StreamResponse:
        return await self.watches.serve(info, response)

    async def _dispatch(self, info: RequestInfo) -> web.StreamResponse:
        try:
            for fault in self.faults:
                if (injected := fault(info.verb, info.plural)) is not None:
                    return injected
            self._authorize(info)
            if "dryRun" in info.request.query:
                return await self._run_dry(info)
            return await _VERBS[info.verb](self, info)
        except StatusError as refused:
            return web.json_response(refused.body, status=refused.code)

    async def _run_dry(self, info: RequestInfo) -> web.StreamResponse:
        self._require_kind(info)
        if self.admit is None:
            raise StatusError(400, "the webhook does not support dry run")
        obj = await info.body()
        if info.verb == "patch":
            obj = field_ownership.merge_patch(self.objects.get(info.key), obj)
        obj["metadata"] = {"uid": "invented", **obj["metadata"]}
        headers = [("Warning", text) for text in self.warnings]
        return web.json_response(self.admit(obj), headers=headers)

    def _authorize(self, info: RequestInfo) -> None:
        token = info.request.headers.get("Authorization", "").rpartition(" ")[2]
        if self.tokens and token not in self.tokens:
            raise StatusError(401, "Unauthorized")
        if info.verb == "discover":
            return
        pairs = {(info.verb, info.plural), ("*", info.plural), (info.verb, "*")}
        outside = self.only_in and info.namespace != self.only_in
        if pairs & self.forbidden or outside or info.namespace in self.closed:
            raise StatusError(403, f"{info.plural} is forbidden: cannot {info.verb}")

    def _get_versions(self, kind: Kind) -> tuple[str, ...]:
        of_group = self.versions.get(kind.group, kind.versions)
        return () if kind.place in self.absent else self.versions.get(kind.place, of_group)

    def _require_kind(self, info: RequestInfo) -> Kind:
        kind = api_resources.BY_GROUP_RESOURCE.get(info.place)
        if kind is None or info.version not in self._get_versions(kind):
            raise StatusError(404, "the server could not find the requested resource")
        return kind

    def _build_list_item(self, info: RequestInfo, obj: dict[str, Any]) -> dict[str, Any]:
        """Omit the type of a core kind, as a real server does."""
        omitted = () if info.group else ("apiVersion", "kind")
        return {key: value for key, value in info.convert(obj).items() if key not in omitted}

    async def discover(self, info: RequestInfo) -> web.StreamResponse:
        served = (
            kind._replace(versions=self._get_versions(kind)) for kind in api_resources.ALL_KINDS
        )
        found = api_resources.list_group_versions(kind for kind in served if kind.versions)
        if not info.group:
            return web.json_response(
                {"groups": [_build_api_group(*item) for item in found.items()]}
            )
        if info.group not in found:
            raise StatusError(404, "the server could not find the requested resource")
        return web.json_response(_build_api_group(info.group, found[info.group]))

    async def list(self, info: RequestInfo) -> web.StreamResponse:
        self._require_kind(info)
        found, version = self.objects.select(info.place, info.namespace), self.objects.version
        if token := info.request.query.get("continue"):
            version, found = self._pages.pop(token, (0, []))
            if version <= self.objects.oldest:
                raise StatusError(410, "the provided continue parameter is too old")
        end = min(self.page, int(info.request.query.get("limit") or PAGE))
        meta = {"resourceVersion": str(version)}
        if end < len(found):
            meta["continue"] = f"{version}:{len(self.log)}"
            self._pages[meta["continue"]] = (version, found[end:])
        items = [
            self._build_list_item(info, obj) for obj in found[:end] if info.matches_selector(obj)
        ]
        return web.json_response({"kind": "List", "metadata": meta, "items": items})

    async def watch(self, info: RequestInfo) -> web.StreamResponse:
        self._require_kind(info)
        if int(info.request.query.get("resourceVersion") or 0) < self.objects.oldest:
            raise StatusError(410, "too old resource version")
        return web.StreamResponse()

    async def read(self, info: RequestInfo) -> web.StreamResponse:
        self._require_kind(info)
        return web.json_response(info.convert(self.objects.get(info.key)))

    async def create(self, info: RequestInfo) -> web.StreamResponse:
        kind, obj = self._require_kind(info), await info.body()
        obj.setdefault("metadata", {}).setdefault("namespace", info.namespace)
        return web.json_response(self.objects.create(kind, obj, info.manager), status=201)

    async def update(self, info: RequestInfo) -> web.StreamResponse:
        kind, obj = self._require_kind(info), await info.body()
        result = self.objects.update(kind, info.key, obj, info.manager, info.subresource)
        return web.json_response(info.convert(result))

    async def change(self, info: RequestInfo) -> web.StreamResponse:
        kind, patch = self._require_kind(info), await info.body()
        if "apply-patch" in info.request.content_type:
            force = info.request.query.get("force") == "true"
            result, new = self.objects.apply(kind, info.key, patch, info.manager, force=force)
            return web.json_response(info.convert(result), status=201 if new else 200)
        stored = self.objects.get(info.key)
        supplied = patch.get("metadata") or {}
        result = field_ownership.merge_patch(stored, patch)
        result["metadata"]["resourceVersion"] = supplied.get("resourceVersion")
        result = self.objects.update(kind, info.key, result, info.manager, info.subresource)
        return web.json_response(info.convert(result))

    async def remove(self, info: RequestInfo) -> web.StreamResponse:
        self._require_kind(info)
        options = await info.body() if info.request.can_read_body else {}
        self.objects.delete(info.key, options.get("preconditions") or {})
        return web.json_response({"kind": "Status", "status": "Success"})


_VERBS: dict[str, Callable[[ApiServer, RequestInfo], Awaitable[web.StreamResponse]]] = {
    "discover": ApiServer.discover,
    "list": ApiServer.list,
    "watch": ApiServer.watch,
    "get": ApiServer.read,
    "create": ApiServer.create,
    "update": ApiServer.update,
    "patch": ApiServer.change,
    "delete": ApiServer.remove,
}


def _build_api_group(name: str, versions: list[str]) -> dict[str, Any]:
    return {
        "kind": "APIGroup",
        "name": name,
        "versions": [{"groupVersion": f"{name}/{it}", "version": it} for it in versions],
    }


def too_many_requests(seconds: int = 1) -> web.Response:
    """Build a 429 response with Retry-After."""
    body = build_status(429, "too many requests, please try again later")
    return web.json_response(body, status=429, headers={"Retry-After": str(seconds)})
