"""Parse API paths: /apis/GROUP/VERSION[/namespaces/NS]/PLURAL[/NAME[/status]]."""

import json
from typing import Any

from aiohttp import web

from ingressctl.api.formats import selectors
from tests.apiserver.api_resources import GroupResource
from tests.apiserver.statuses import StatusError
from tests.apiserver.store import Key


class RequestInfo:
    """The verb and the resource of an API request."""

    def __init__(self, request: web.Request) -> None:
        self.request = request
        segments = request.path.strip("/").split("/")
        self.group = self.version = self.plural = self.namespace = self.name = ""
        self.subresource = ""
        if segments[0] == "api":
            segments = segments[1:]
        else:
            self.group, segments = (segments[1] if len(segments) > 1 else ""), segments[2:]
        if segments:
            self.version, segments = segments[0], segments[1:]
        if len(segments) > 2 and segments[0] == "namespaces":
            self.namespace, segments = segments[1], segments[2:]
        self.plural, self.name, self.subresource, *_ = (*segments, "", "", "")

    @property
    def place(self) -> GroupResource:
        return self.group, self.plural

    @property
    def key(self) -> Key:
        return self.place, self.namespace, self.name

    @property
    def verb(self) -> str:
        if not self.plural:
            return "discover"
        if self.request.method == "GET" and not self.name:
            return "watch" if self.request.query.get("watch") == "true" else "list"
        names = {"GET": "get", "POST": "create", "PUT": "update", "PATCH": "patch"}
        return names.get(self.request.method, "delete")

    @property
    def manager(self) -> str:
        agent = self.request.headers.get("User-Agent", "").partition("/")[0]
        return self.request.query.get("fieldManager") or agent

    def matches_selector(self, obj: dict[str, Any]) -> bool:
        """Match the label selector, and a field selector for the name, type or reason."""
        fields = (None, f"metadata.name={obj['metadata'].get('name')}")
        fields += tuple(f"{key}={obj.get(key)}" for key in ("type", "reason"))
        if self.request.query.get("fieldSelector") not in fields:
            return False
        selector = selectors.parse(self.request.query.get("labelSelector", ""))
        return selector.selects(obj["metadata"].get("labels") or {})

    def convert(self, obj: dict[str, Any]) -> dict[str, Any]:
        """Return the object with the requested API version."""
        group = str(obj["apiVersion"]).rpartition("/")[0]
        return {**obj, "apiVersion": f"{group}/{self.version}" if group else self.version}

    async def body(self) -> dict[str, Any]:
        parsed = await self.request.json(loads=json.loads)
        if not isinstance(parsed, dict):
            raise StatusError(400, "the body is not an object")
        return parsed
