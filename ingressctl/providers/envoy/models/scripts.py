"""The model host's Lua filter, which does nothing unless a route selects one of its scripts.

The filter is never disabled. Envoy fixes the filter chain at a request's first route match, and
the routes that need the filter are often found later.
"""

from __future__ import annotations

from collections.abc import Mapping
from importlib import resources
from typing import Any

from envoy.config.route.v3 import route_components_pb2 as components
from envoy.extensions.filters.http.lua.v3 import lua_pb2

from ingressctl.providers.envoy import names

METADATA = "ingressctl.models"
"""The namespace of the dynamic metadata that the scripts write."""

DISPATCH, LIST, REPLY, USAGE = "dispatch", "list", "reply", "usage"

_FILES = {
    DISPATCH: ("errors", "host_response", "scanner", "request"),
    LIST: ("errors", "list"),
    REPLY: ("errors", "host_response"),
    USAGE: ("errors", "usage"),
}
"""Envoy's Lua cannot load modules from xDS, so a script is a concatenation of files."""


def build_filter() -> lua_pb2.Lua:
    """Return the filter with all scripts. They clear the route cache themselves."""
    sources = {name: {"inline_string": load(name)} for name in _FILES}
    return lua_pb2.Lua(source_codes=sources, clear_route_cache={"value": False})


def load(script: str) -> str:
    """Return the source of a script."""
    folder = resources.files(__package__)
    return "\n".join(folder.joinpath(f"{name}.lua").read_text("utf-8") for name in _FILES[script])


def select(route: components.Route, script: str, context: Mapping[str, Any] | None = None) -> None:
    """Run a script for the route's requests. It reads `context` with `filterContext`."""
    config = lua_pb2.LuaPerRoute(name=script, filter_context=context)
    route.typed_per_filter_config[names.MODELS_FILTER].Pack(config, deterministic=True)


def read_context(route: components.Route) -> Mapping[str, Any]:
    """Return the context that `select` stored in a route."""
    config = lua_pb2.LuaPerRoute()
    route.typed_per_filter_config[names.MODELS_FILTER].Unpack(config)
    return dict(config.filter_context.items())
