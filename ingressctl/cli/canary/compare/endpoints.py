"""Find the address, headers and paths with which one version is called."""

from urllib.parse import urlsplit

from yarl import URL

from ingressctl.api.formats.mappings import get_text
from ingressctl.cli import gateway_flags
from ingressctl.cli.canary.compare.flags import CompareFlags
from ingressctl.cli.canary.compare.sides import Side
from ingressctl.cli.canary.target import UP_ADDRESS, Target
from ingressctl.cli.exit_status import CommandError
from ingressctl.cli.tracing import request_flags
from ingressctl.cluster.rollouts.comparison.sender import Endpoint
from ingressctl.plan.describe.inspector import Description
from ingressctl.sources import registry


def parse_headers(flags: CompareFlags) -> dict[str, str]:
    """Return the values of -H by their lower-case names. Raises CommandError."""
    headers = dict(map(request_flags.parse_header, flags.header))
    for name, value in headers.items():
        if not value:
            raise CommandError.of(f"the header {name} has no value", "quote it: -H 'name: value'")
    return headers


def build(target: Target, side: Side, state: Description, flags: CompareFlags) -> Endpoint:
    """Combine a tag's route with the connection flags. Raises CommandError."""
    route, on_cluster = side.route, target.context.on_cluster
    paths, headers = _list_paths(target, side, state, flags), parse_headers(flags)
    for name in ("host", "content-length", "transfer-encoding", *map(str.lower, route.headers)):
        if name in headers:
            raise CommandError.of(f"compare sets the header {name} itself", "remove it from -H")
    headers |= route.headers
    if route.proxy_path:
        return Endpoint(URL(route.proxy_path), route.host, paths, headers)
    if route.is_direct and not route.header and (flags.gateway or not on_cluster):
        raise CommandError.of(
            f"no gateway routes to {route.tag}, whose only address is {route.host}",
            "omit -f and --gateway to call the cluster's pods through the API server",
        )
    # Without a cluster the host is only a prediction, which must not receive credentials.
    address = flags.gateway or (route.host if on_cluster else UP_ADDRESS)
    is_tls = bool(flags.cacert) or (on_cluster and route.scheme == "https")
    remedy = "pass credentials with -H, and a path with --path"
    origin = gateway_flags.parse_address(address, "https" if is_tls else "http", remedy)
    return Endpoint(
        origin, route.host, paths, headers, gateway_flags.load_authorities(flags.cacert)
    )


def _list_paths(
    target: Target, side: Side, state: Description, flags: CompareFlags
) -> dict[str, str]:
    """Return the path for each request format, and under "" the one for any other."""
    url = urlsplit(get_text(state.obj, "status", "url"))
    prefix = url.path.rstrip("/") if url.netloc == side.route.host else ""
    if flags.path:
        return {"": prefix + flags.path}
    if side.route.grpc_method:
        raise CommandError.of(
            f"{state.ref} serves gRPC, and compare sends JSON", "if it has a REST API, pass --path"
        )
    list_known = registry.BY_KIND[state.ref.group_kind].commands.list_api_paths
    known = list_known(state.obj, side.receiver, target.read()) if list_known else {}
    paths = {api: prefix + path for api, path in known.items()}
    return {"": side.route.path or paths.get("v1", "/"), **paths}
