"""Answer ``GET /v1/models`` in Envoy, so that no model has to run for it."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

import msgspec
from envoy.config.route.v3 import route_components_pb2 as components

from ingressctl.providers.envoy.host_bindings import HostBinding
from ingressctl.providers.envoy.models import scripts


def configure_route(route: components.Route, members: Mapping[str, HostBinding]) -> None:
    """Make a route list the models, or describe the one that its path names."""
    models = [
        {"id": name, "json": _format_model(name, member), "is_open": _is_open(member)}
        for name, member in members.items()
    ]
    scripts.select(route, scripts.LIST, {"models": models})


def _is_open(member: HostBinding) -> bool:
    access = member.route.access
    return access is None or not access.requires_credentials


def _format_model(name: str, member: HostBinding) -> str:
    owner = member.route.owner
    try:
        created = int(datetime.fromisoformat(owner.created).timestamp())
    except ValueError:  # an object that exists only in a file
        created = 0
    model = {"id": name, "object": "model", "created": created, "owned_by": owner.ref.namespace}
    return msgspec.json.encode(model).decode()
