"""Answer ``GET /v1/models`` in Envoy, so that no model has to run for it.

The list has the models whose own service accepts the caller's key or token. It only shows models:
a request for one is authenticated again on that service's host.
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

import msgspec
from envoy.config.route.v3 import route_components_pb2 as components
from envoy.extensions.filters.http.jwt_authn.v3 import config_pb2 as jwt_pb2

from ingressctl.core.model import Access
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.access import authentication
from ingressctl.providers.envoy.access.keyring import Keyring
from ingressctl.providers.envoy.host_bindings import HostBinding
from ingressctl.providers.envoy.models import scripts

ROUTE = "model-list"

_MIN_BUFFER_BYTES = 32 << 10


def configure_route(
    route: components.Route, members: Mapping[str, HostBinding], keyring: Keyring
) -> None:
    """Make a route list the models, or describe the one that its path names."""
    policies: dict[Access, str] = {}
    models = []
    for name, member in sorted(members.items()):
        policy, access = "", member.route.access
        if access and access.requires_credentials:
            policy = policies.setdefault(access, str(access.holder))
        models.append((name, policy, _format_model(name, member)))
    keys = ((key, policies[access]) for access in policies for key in keyring.get_api_keys(access))
    context = {"models": scripts.format_table(models), "keys": scripts.format_table(keys)}
    scripts.select(route, scripts.LIST, context)
    # The limit also applies to the response that the script builds.
    route.request_body_buffer_limit.value = _MIN_BUFFER_BYTES + len(context["models"])
    if tokens := _build_token_filter(policies, keyring):
        settings = authentication.build_per_route(None, for_tokens=tokens)
        route.typed_per_filter_config[names.AUTHN_FILTER].CopyFrom(settings)


def redact(host: components.VirtualHost, text: str) -> None:
    """Replace the API keys in a model host's list with `text`."""
    for route in (route for route in host.routes if route.name == ROUTE):
        scripts.select(route, scripts.LIST, {**scripts.read_context(route), "keys": text})


def _build_token_filter(
    policies: Mapping[Access, str], keyring: Keyring
) -> jwt_pb2.JwtAuthentication | None:
    """Return a filter that denies nothing, and records each policy that accepts the token."""
    providers = {
        policy: provider
        for access, policy in policies.items()
        if (provider := authentication.build_jwt_provider(access, keyring))
    }
    if not providers:
        return None
    for policy, provider in providers.items():
        provider.forward, provider.payload_in_metadata = True, policy
        provider.ClearField("claim_to_headers")
    optional = [
        {
            "requires_any": {
                "requirements": [{"provider_name": one}, {"allow_missing_or_failed": {}}]
            }
        }
        for one in providers
    ]
    requires = {"requires_all": {"requirements": optional}} if optional[1:] else optional[0]
    return jwt_pb2.JwtAuthentication(
        providers=providers, rules=[{"match": {"prefix": ""}, "requires": requires}]
    )


def _format_model(name: str, member: HostBinding) -> str:
    owner = member.route.owner
    try:
        created = int(datetime.fromisoformat(owner.created).timestamp())
    except ValueError:  # an object that exists only in a file
        created = 0
    model = {"id": name, "object": "model", "created": created, "owned_by": owner.ref.namespace}
    return msgspec.json.encode(model).decode()
