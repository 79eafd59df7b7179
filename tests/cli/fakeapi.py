"""A read-only fake API server with pagination, scripted errors and a request log."""

from __future__ import annotations

import json
import threading
from collections.abc import Mapping
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs, urlsplit

import yaml

from ingressctl.reconcile.resources import kind_names

CUT, HOLD = "cut", "hold"
"""Watch script markers: drop the connection, or keep it open and idle."""


@dataclass
class FakeApi:
    """Serves `objects` by group, plural and namespace.

    `status` sets a permanent error code for a plural, and `passing` sets codes for its first
    requests. `only_in` forbids lists outside one namespace.

    `streams` scripts the successive watches of a plural: events to send and store, an error code,
    or CUT. Unscripted watches stay open.
    """

    objects: list[dict[str, Any]] = field(default_factory=list)
    status: dict[str, int] = field(default_factory=dict)
    passing: dict[str, list[int]] = field(default_factory=dict)
    groups: tuple[str, ...] = ("serving.kserve.io", "apps", "gateway.networking.k8s.io")
    only_in: str = ""
    page: int = 20
    streams: dict[str, list[list[Any]]] = field(default_factory=dict)
    seen: list[tuple[str, str, Mapping[str, str]]] = field(default_factory=list)
    ended: threading.Event = field(default_factory=threading.Event)
    port: int = 0

    def __enter__(self) -> FakeApi:
        api = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                headers = {name.title(): value for name, value in self.headers.items()}
                api.seen.append((self.command, self.path, headers))
                stream = api.stream(self.path)
                if isinstance(stream, list):
                    self.send_stream(stream)
                    return
                status, body = stream or api.answer(self.path)
                data = json.dumps(body).encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(data)))
                self.end_headers()
                self.wfile.write(data)

            def send_stream(self, events: list[Any]) -> None:
                """Send chunked events. CUT ends the stream in the middle of a chunk."""
                self.close_connection = True
                self.wfile.write(b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n")
                for event in events:
                    if event == HOLD:
                        api.ended.wait(60)
                        return
                    if event == CUT:
                        self.wfile.write(b'9\r\n{"type": ')
                        return
                    api.store(event)
                    line = json.dumps(event).encode() + b"\n"
                    self.wfile.write(f"{len(line):x}\r\n".encode() + line + b"\r\n")
                self.wfile.write(b"0\r\n\r\n")

            def log_message(self, *_: object) -> None:
                return

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        self.port = self.server.server_port
        self.thread = threading.Thread(target=self.server.serve_forever, daemon=True)
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.ended.set()
        self.server.shutdown()
        self.server.server_close()
        self.thread.join(5)

    def kubeconfig(self, path: Path, *, namespace: str = "team") -> Path:
        context = {"cluster": "here", "user": "me", "namespace": namespace}
        config = {
            "apiVersion": "v1",
            "kind": "Config",
            "current-context": "one",
            "clusters": [{"name": "here", "cluster": {"server": f"http://127.0.0.1:{self.port}"}}],
            "users": [{"name": "me", "user": {"token": "secret"}}],
            "contexts": [{"name": "one", "context": context}],
        }
        path.write_text(yaml.safe_dump(config))
        return path

    def stream(self, path: str) -> list[Any] | tuple[int, dict[str, Any]] | None:
        """Return a watch's next script or error response, or None for a list request."""
        parts = urlsplit(path)
        if "watch" not in parse_qs(parts.query):
            return None
        scripts = self.streams.get(parts.path.rpartition("/")[2])
        events = scripts.pop(0) if scripts else [HOLD]
        if events and isinstance(events[0], int):
            return events[0], {"kind": "Status", "message": "watch refused"}
        return events

    def store(self, event: Mapping[str, Any]) -> None:
        """Apply a watch event so that later lists reflect it."""
        obj = event["object"]
        if event["type"] in ("ADDED", "MODIFIED", "DELETED"):
            key = (obj["kind"], obj["metadata"]["name"])
            kept = [
                item for item in self.objects if (item["kind"], item["metadata"]["name"]) != key
            ]
            self.objects = kept if event["type"] == "DELETED" else [*kept, obj]

    def answer(self, path: str) -> tuple[int, dict[str, Any]]:
        parts = urlsplit(path)
        if parts.path == "/apis":
            return 200, {"groups": [_group(name) for name in self.groups]}
        segments = parts.path.strip("/").split("/")
        plural = segments[-1]
        if self.passing.get(plural):
            return self.passing[plural].pop(0), {"kind": "Status", "message": "try again"}
        if plural in self.status:
            return self.status[plural], {"kind": "Status", "message": f"{plural} is forbidden"}
        group = "" if segments[0] == "api" else segments[1]
        namespace = (
            segments[segments.index("namespaces") + 1] if "namespaces" in segments[:-1] else None
        )
        if self.only_in and namespace != self.only_in:
            return 403, {"kind": "Status", "message": f"{plural} is forbidden"}
        found = [obj for obj in self.objects if _matches(obj, group, plural, namespace)]
        for selector in parse_qs(parts.query).get("fieldSelector", ()):
            found = [obj for obj in found if selector in _list_fields(obj)]
        start = int(parse_qs(parts.query).get("continue", ["0"])[0])
        end = start + self.page
        meta = {"resourceVersion": "100"}
        if end < len(found):
            meta["continue"] = str(end)
        bare = [
            {key: value for key, value in obj.items() if key not in ("apiVersion", "kind")}
            for obj in found[start:end]
        ]
        return 200, {"kind": "List", "metadata": meta, "items": bare}


def _group(name: str) -> dict[str, Any]:
    versions = {
        version
        for resource in kind_names.ALL_RESOURCES
        if resource.group == name
        for version in resource.versions
    }
    return {"name": name, "versions": [{"version": version} for version in sorted(versions)]}


def _list_fields(obj: Mapping[str, Any]) -> tuple[str, ...]:
    return (f"metadata.name={obj['metadata']['name']}", f"type={obj.get('type')}")


def _matches(obj: Mapping[str, Any], group: str, plural: str, namespace: str | None) -> bool:
    object_group = obj["apiVersion"].rpartition("/")[0]
    resource = kind_names.BY_IDENTITY[object_group, obj["kind"]]
    return (
        object_group == group
        and resource.plural == plural
        and namespace in (None, obj["metadata"].get("namespace"))
    )
