"""Serve the model host at the address that `up` prints, whatever its host name is."""

from ingressctl.providers.envoy import names
from ingressctl.providers.envoy.host_bindings import HostKey
from ingressctl.providers.envoy.routing import routes
from ingressctl.providers.envoy.snapshot import Changes, SnapshotBuilder

_ALIAS = names.SCOPE, "model-host-address"


def find_models(builder: SnapshotBuilder) -> tuple[str, list[str]] | None:
    """Return the model host and its models, if it has any."""
    for key, bindings in builder.bindings.items():
        members = filter(None, (binding.group.dispatch for binding in bindings))
        if models := sorted({name for member in members for name in member.names}):
            return key.host, models
    return None


def build_alias(builder: SnapshotBuilder, netloc: str) -> Changes:
    """Return the scope that leads from the address to the model host, or its removal."""
    found = find_models(builder)
    address = HostKey(names.PUBLIC, netloc.partition(":")[0])  # Envoy splits an IPv6 address too
    if found is None or address in builder.bindings:
        return {_ALIAS: None}
    scope = routes.build_scope(address)
    scope.name = _ALIAS[1]
    scope.route_configuration_name = names.format_route_configuration(names.PUBLIC, found[0])
    return {_ALIAS: scope.SerializeToString(deterministic=True)}
