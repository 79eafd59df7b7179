"""The model host's Lua filters, which do nothing unless a route selects one of their scripts.

The first runs before a request has a service, the second after its authentication, and the third
once its backend is chosen. None is ever disabled: Envoy fixes the filter chain at the first route
match, and the routes that need them are often found later.

Envoy's `json_to_metadata` costs 12 ms per MB, and fails on some bodies that model servers accept,
such as one with `NaN` or half a surrogate pair. So `scanner.lua` validates the JSON itself. A
seeded test compares it with Python's `json` through a real Envoy, and another compares
`multipart.lua` with Python's `email`.
"""

from collections.abc import Iterable, Mapping
from importlib import resources
from typing import Any, NamedTuple

from envoy.config.route.v3 import route_components_pb2 as components
from envoy.extensions.filters.http.lua.v3 import lua_pb2
from google.protobuf import json_format

from ingressctl.providers.envoy import names

METADATA = "ingressctl.models"
"""The namespace of the dynamic metadata that the scripts write."""

STREAM_TYPES = "(text/event-stream|audio/).*"
"""Matches every Content-Type on which streams.lua acts."""


class Script(NamedTuple):
    """A concatenation of files, because Envoy's Lua cannot load modules over xDS."""

    name: str
    http_filter: str
    files: tuple[str, ...]


DISPATCH = Script(
    "dispatch",
    names.MODELS_FILTER,
    ("common", "cors", "reply", "scanner", "multipart", "affinity", "dispatch"),
)
LIST = Script("list", names.MODELS_FILTER, ("common", "list"))
REPLY = Script("reply", names.MODELS_FILTER, ("common", "cors", "reply"))
MEMBER = Script("member", names.MEMBER_FILTER, ("common", "streams", "member"))
REWRITE = Script("rewrite", names.REWRITE_FILTER, ("common", "rewrite"))
_HOP = Script("hop", names.STREAM_FILTER, ("streams", "hop"))


def build_filter(name: str) -> lua_pb2.Lua:
    """Return one of the filters. Its scripts clear the route cache themselves."""
    own = (
        script for script in (DISPATCH, LIST, REPLY, MEMBER, REWRITE) if script.http_filter == name
    )
    sources = {script.name: {"inline_string": load(script)} for script in own}
    return lua_pb2.Lua(source_codes=sources, clear_route_cache={"value": False})


def build_stream_filter() -> lua_pb2.Lua:
    """Return the filter with which the local listener or an activator closes a failed stream."""
    return lua_pb2.Lua(default_source_code={"inline_string": load(_HOP)})


def load(script: Script) -> str:
    """Return the source of a script."""
    folder = resources.files(__package__)
    return "\n".join(folder.joinpath(f"{name}.lua").read_text("utf-8") for name in script.files)


def select(
    route: components.Route | components.WeightedCluster.ClusterWeight,
    script: Script,
    context: Mapping[str, Any] | None = None,
) -> None:
    """Run a script for the route's requests. It reads `context` with `filterContext`."""
    config = lua_pb2.LuaPerRoute(name=script.name, filter_context=context)
    route.typed_per_filter_config[script.http_filter].Pack(config, deterministic=True)


def format_table(rows: Iterable[Iterable[object]]) -> str:
    """Join fields that have no tab or newline.

    Envoy copies a route's context for each request, which costs milliseconds for 1,000 nested
    values but microseconds for one string.
    """
    return "\n".join("\t".join(map(str, row)) for row in rows)


def read_context(route: components.Route) -> dict[str, Any]:
    """Return the context that `select` stored in a route of the model host."""
    config = lua_pb2.LuaPerRoute()
    route.typed_per_filter_config[names.MODELS_FILTER].Unpack(config)
    context: dict[str, Any] = json_format.MessageToDict(config.filter_context)
    return context
