"""Answer ``GET /v1/models`` in Envoy, so that no model has to run for it.

The list has the models whose own service accepts the caller's key or token. It only shows models:
a request for one is authenticated again on that service's host.
"""

from collections.abc import Iterable, Iterator, Mapping
from datetime import UTC, datetime

import msgspec
from envoy.config.route.v3 import route_components_pb2 as components

from ingressctl.core.model import Access
from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.access import verifiers
from ingressctl.providers.envoy.access.verifiers import KeyIndex, Verifier
from ingressctl.providers.envoy.host_bindings import HostBinding
from ingressctl.providers.envoy.models import scripts

ROUTE = "model-list"

_MIN_BUFFER_BYTES = 32 << 10


def configure_route(route: components.Route, members: Mapping[str, HostBinding]) -> None:
    """Make a route list the models, or describe the one that its path names."""
    index = _build_key_index(members.values())
    positions = {secret: str(position) for position, secret in enumerate(index.secrets)}
    models, issuers = [], {}
    for name, member in sorted(members.items()):
        access = member.route.access or Access(member.route.owner.ref)
        keys, tokens = verifiers.get_key_verifier(access), verifiers.get_token_verifier(access)
        path = verifiers.format_path(tokens) if tokens else ""
        if tokens:
            is_remote = any(jwt.jwks_uri for jwt in tokens.issuers)
            issuers[path] = tokens.namespace if is_remote else ""
        is_open = not access.requires_credentials
        position = positions[keys.secret] if keys else ""
        models.append((name, is_open, position, path, *_format_model(name, member)))
    context = {
        "models": scripts.format_table(models),
        "cluster": names.VERIFIERS.name,
        "key_index": verifiers.format_path(index) if index.secrets else "",
        "token_verifiers": scripts.format_table(issuers.items()),
    }
    scripts.select(route, scripts.LIST, context)
    # The limit also applies to the response that the script builds.
    route.request_body_buffer_limit.value = _MIN_BUFFER_BYTES + len(context["models"])


def list_verifiers(members: Mapping[str, HostBinding]) -> Iterator[Verifier]:
    """Yield the verifiers that the list of these models calls."""
    if (index := _build_key_index(members.values())).secrets:
        yield index
    yield from filter(None, map(verifiers.get_token_verifier, _list_policies(members.values())))


def _build_key_index(members: Iterable[HostBinding]) -> KeyIndex:
    found = filter(None, map(verifiers.get_key_verifier, _list_policies(members)))
    return KeyIndex(tuple(sorted({verifier.secret for verifier in found})))


def _list_policies(members: Iterable[HostBinding]) -> Iterator[Access]:
    return filter(None, (member.route.access for member in members))


def _format_model(name: str, member: HostBinding) -> tuple[str, str]:
    """Return the model's JSON in OpenAI's format and in Anthropic's."""
    owner = member.route.owner
    try:
        created = int(datetime.fromisoformat(owner.created).timestamp())
    except ValueError:  # an object that exists only in a file
        created = 0
    model = {"id": name, "object": "model", "created": created, "owned_by": owner.ref.namespace}
    created_at = datetime.fromtimestamp(created, UTC)
    anthropic = {"type": "model", "id": name, "display_name": name, "created_at": created_at}
    return msgspec.json.encode(model).decode(), msgspec.json.encode(anthropic).decode()
