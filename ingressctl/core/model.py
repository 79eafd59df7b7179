"""The route model that sources produce and providers translate.

All values are immutable and provider-neutral. A `Route` is the desired routing of one owner under
one name. Rules are grouped by host and the first match wins, as in VirtualService and Envoy. A
provider with different precedence (Gateway API) must preserve the winner or report a finding.

`core.status.route_record` stores these values in clusters, so fields keep their names and new ones
need a default. The members of a union are tagged with their class name for that purpose.
"""

from collections.abc import Callable, Iterator
from typing import Literal

from msgspec.structs import force_setattr

from ingressctl.api.kinds import SERVICE
from ingressctl.api.records import replace
from ingressctl.api.refs import Owner, Ref
from ingressctl.api.traffic import Rewrite
from ingressctl.core.values import Value

HostKind = Literal["exact", "wildcard", "short"]
Visibility = Literal["public", "local"]
Origin = Literal["template", "url", "internal", "tag", "alias", "additional", "shared", "former"]
Role = Literal["stable", "canary", "tag", "transformer", "explainer", "revision", "gateway"]
PathKind = Literal["exact", "prefix", "regex"]
EntryKind = Literal["gateway", "mesh", "class"]

Pairs = tuple[tuple[str, str], ...]
"""Ordered (name, value) pairs with unique names."""

NO_TIMEOUT = "0s"
"""The `Rule.timeout` that lifts the gateway's default."""

UPSTREAM_HEADER = "X-Ingressctl-Upstream"
"""The response header in which `up` names the Envoy cluster and the address that responded."""

COMMAND_HEADER = "X-Ingressctl-Command"
"""The response header in which `up` numbers the distinct commands of ``--run``."""

VARIANT_HEADER = "X-Ingressctl-Variant"
"""The response header that names the stable predictor, canary or tag that served a request."""

REFUSAL_STATUS = 400
"""The status with which a gateway returns `Rule.refusal`."""

TAG_REFUSAL = "request's tag"
"""Words that every refusal of a tag has, by which a command tells it from a model's error."""

REFUSAL_HEADER = "X-Ingressctl-Error"
"""The response header that has `Rule.refusal` if a route cannot set a response's body."""


class Host(Value, frozen=True):
    """A host name. A host whose `reach` is "local" never binds to a public gateway.

    A "short" host is an in-cluster abbreviation (``name.ns``) of another host of the route.
    """

    name: str
    kind: HostKind = "exact"
    reach: Visibility = "public"
    origin: Origin = "template"


class GatewayRef(Value, frozen=True):
    """A traffic entry point: a Gateway (``namespace/name``), the mesh or an ingress class.

    `port` and `listener` select part of a Gateway. 0 and "" select all listeners.
    """

    kind: EntryKind
    name: str = ""
    listener: str = ""
    port: int = 0
    reach: Visibility = "public"


MESH = GatewayRef("mesh", "mesh", reach="local")


class PathMatch(Value, frozen=True):
    """A path match. Regexes are anchored, and prefix /a matches /a/b but not /ab."""

    kind: PathKind
    value: str


class HeaderMatch(Value, frozen=True):
    """A header match. Regexes are anchored, and "present" ignores `value`."""

    name: str
    kind: Literal["exact", "regex", "present", "prefix"]
    value: str = ""


ROUTED = HeaderMatch("x-ingressctl-routed", "exact", "true")
"""Marks a request whose backend is already chosen, so that a mesh does not split it again."""


class Match(Value, frozen=True):
    """Conditions that must all be true. An empty match accepts every request."""

    path: PathMatch | None = None
    headers: tuple[HeaderMatch, ...] = ()
    method: str = ""


ANY = (Match(),)


class SetHeaders(Value, frozen=True, tag=True):
    """Request header changes: `headers` overwrites, `add` appends, `remove` deletes.

    They apply in that order. To change the Host header, use `RewriteHost`.
    """

    headers: Pairs
    remove: tuple[str, ...] = ()
    add: Pairs = ()


class RewriteHost(Value, frozen=True, tag=True):
    """A rewrite of the Host header sent to the backend."""

    host: str


class RewritePath(Value, frozen=True, tag=True):
    r"""A path rewrite.

    `value` replaces the matched prefix ("prefix"), the whole path ("full") or matches of
    `pattern` ("regex", where \1 refers to a capture group).
    """

    kind: Literal["prefix", "full", "regex"]
    value: str
    pattern: str = ""


class Redirect(Value, frozen=True, tag=True):
    """A redirect that the gateway returns instead of forwarding the request."""

    scheme: str = ""
    host: str = ""
    port: int = 0
    status: int = 301
    path: str = ""


class ModelHost(Value, frozen=True):
    """The administrator's settings for the host that all language models share."""

    name: str
    gateways: tuple[GatewayRef, ...]
    max_request_mib: int
    https_redirect: bool = False
    cors: Cors | None = None
    extra_paths: tuple[str, ...] = ()


class DispatchModels(Value, frozen=True, tag=True):
    """Hand the requests for these models to the rules of `host`, with `path_prefix` prepended."""

    names: tuple[str, ...]
    host: str
    settings: ModelHost
    path_prefix: str = ""
    has_affinity: bool = False
    has_stream_usage: bool = False
    rewrites: tuple[Rewrite, ...] = ()


class ServeModels(Value, frozen=True, tag=True):
    """Marks a rule that dispatched requests can reach, so that their usage is recorded."""

    has_affinity: bool = False
    rewrites: tuple[Rewrite, ...] = ()


Filter = SetHeaders | RewriteHost | RewritePath | Redirect | DispatchModels | ServeModels


def _needs_merging(filters: tuple[Filter, ...]) -> bool:
    for item in filters:
        if isinstance(item, SetHeaders) and (item.remove or item.add):
            return True
    return len(filters) > 1 and len(set(map(type, filters))) < len(filters)


def _merge_header_filters(filters: tuple[Filter, ...]) -> tuple[Filter, ...]:
    """Return filters with the same effect, of which one sets headers and one rewrites the Host."""
    changes = [item for item in filters if isinstance(item, SetHeaders)]
    pending: dict[type, Filter] = {type(item): item for item in filters}  # the last of each type
    pending[SetHeaders] = _merge_changes(changes)
    merged = (
        pending.pop(type(item), None) if isinstance(item, SetHeaders | RewriteHost) else item
        for item in filters
    )
    return tuple(item for item in merged if item is not None)


def _merge_changes(changes: list[SetHeaders]) -> SetHeaders:
    """Merge header changes into one action for each header.

    Gateways would apply several actions in different orders.
    """
    overwritten: dict[str, tuple[str, str]] = {}
    appended: dict[str, tuple[str, str]] = {}
    removed: dict[str, str] = {}
    for change in changes:
        for name, value in change.headers:
            overwritten[name.lower()] = name, value
            appended.pop(name.lower(), None)
            removed.pop(name.lower(), None)
        for name, value in change.add:
            key = name.lower()
            is_reset = key in overwritten or key in removed
            target = overwritten if is_reset else appended
            target[key] = name, f"{target[key][1]},{value}" if key in target else value
            removed.pop(key, None)
        for name in change.remove:
            removed[name.lower()] = name
            overwritten.pop(name.lower(), None)
            appended.pop(name.lower(), None)
    return SetHeaders(
        tuple(overwritten.values()), tuple(removed.values()), tuple(appended.values())
    )


class Service(Value, frozen=True, tag=True):
    """A backend that is a Kubernetes Service."""

    namespace: str
    name: str

    @property
    def ref(self) -> Ref:
        """The reference to the Service object."""
        return Ref(*SERVICE, self.namespace, self.name)


class External(Value, frozen=True, tag=True):
    """A backend given by DNS name, such as the Service of Knative's local gateway.

    `entry` names the Gateway behind that name, so that the next hop can be traced.
    """

    host: str
    entry: str = ""


Target = Service | External


class WeightedBackend(Value, frozen=True):
    """One backend of a rule.

    `weight` is a percentage, or None for a single unweighted backend. `headers` are set on requests
    sent to this backend. Its responses get `response_headers`, and `cookie` as an additional
    Set-Cookie header.
    """

    target: Target
    port: int
    weight: int | None = None
    headers: Pairs = ()
    role: Role = "stable"
    response_headers: Pairs = ()
    cookie: str = ""
    subset: str = ""
    """The DestinationRule subset of a backend that was read from a VirtualService."""
    protocol: Literal["", "http", "h2c", "https", "h2"] = ""
    """The envoy provider's protocol to the backend. "" detects it from the Service port."""


class Retries(Value, frozen=True):
    """A retry policy. Zero `attempts` disables the gateway's default retries."""

    attempts: int = 0
    on: tuple[str, ...] = ()


class Rule(Value, frozen=True):
    """A routing rule, which applies if any of its `matches` does.

    `name` is stable and unique within a group. `timeout` is a Go duration for the whole request: ""
    uses the provider's default and "0s" disables it. `reason` describes the rule in `explain` and
    annotations.

    A rule has at most one filter of each type. It merges several `SetHeaders` or `RewriteHost` into
    one that has the effect of applying them in order, so a provider reads them with `filter`.
    """

    name: str
    splits: tuple[WeightedBackend, ...]
    matches: tuple[Match, ...] = ANY
    filters: tuple[Filter, ...] = ()
    timeout: str = ""
    retries: Retries | None = None
    reason: str = ""
    mirrors: tuple[WeightedBackend, ...] = ()
    """Backends that get a copy of `weight` percent of the requests. Their responses are dropped."""
    pinned: bool = False
    """Whether a tag or cookie decides instead of a canary split. It has at most one backend."""
    tag: str = ""
    """The tag that the rule selects, by host or by header."""
    start_timeout: str = ""
    """The time from the end of the request to the start of the response, as a Go duration. Only
    providers with the trait `has_start_timeout` get one."""
    refusal: str = ""
    """The error message that the gateway itself returns. Such a rule has no backends."""

    def __post_init__(self) -> None:
        if self.filters and _needs_merging(self.filters):
            force_setattr(self, "filters", _merge_header_filters(self.filters))

    @property
    def is_sticky(self) -> bool:
        """Whether a cookie selects the rule's backend."""
        return self.pinned and not (self.tag or self.refusal)

    def filter[F](self, kind: type[F]) -> F | None:
        """Return the filter of the given type, or None."""
        for item in self.filters:
            if isinstance(item, kind):
                return item
        return None


class HostGroup(Value, frozen=True):
    """Rules that share the same hosts and gateways.

    `suffix` keeps names unique for providers that emit one object per group. A `dead` group is
    emitted but unreachable, because the route is not bound to its gateways.
    """

    hosts: tuple[Host, ...]
    entries: tuple[GatewayRef, ...]
    rules: tuple[Rule, ...]
    suffix: str = ""
    dead: bool = False

    @property
    def has_public_entry(self) -> bool:
        """Whether any of the gateways is public, even if the group is `dead`."""
        return any(entry.reach == "public" for entry in self.entries)

    @property
    def is_exposed(self) -> bool:
        """Whether requests from outside the cluster can reach the rules."""
        return self.has_public_entry and not self.dead

    @property
    def has_only_public_gateways(self) -> bool:
        """Whether every entry is a public Gateway, and none a class, the mesh or a local one."""
        return all(entry.kind == "gateway" and entry.reach == "public" for entry in self.entries)

    @property
    def mesh_port(self) -> int:
        """The port if the group intercepts one port of its host's Service in a mesh, else 0."""
        entries = self.entries
        return entries[0].port if len(entries) == 1 and entries[0].kind == "mesh" else 0

    @property
    def dispatch(self) -> DispatchModels | None:
        """The owner's models, if this is its group on the model host."""
        return self.rules[0].filter(DispatchModels) if self.rules else None


class Tls(Value, frozen=True):
    """A certificate for `hosts`, stored in a Secret. An empty `namespace` means the route's."""

    hosts: tuple[str, ...]
    secret: str
    namespace: str = ""


class Cors(Value, frozen=True):
    """A CORS policy. The gateway answers preflight requests and adds the response headers.

    An origin is "*", ``scheme://host[:port]``, or ``scheme://*.domain[:port]`` for any subdomain.
    `max_age` is in seconds, and 0 leaves it to the browser.
    """

    origins: tuple[str, ...]
    methods: tuple[str, ...] = ()
    headers: tuple[str, ...] = ()
    expose_headers: tuple[str, ...] = ()
    credentials: bool = False
    max_age: int = 0


class Jwt(Value, frozen=True):
    """The bearer tokens to accept. Their signing keys are in a Secret or at a URL."""

    issuer: str
    audiences: tuple[str, ...]
    client_claim: str = "sub"
    jwks_secret: str = ""
    jwks_uri: str = ""
    required_claims: tuple[tuple[str, tuple[str, ...]], ...] = ()
    """Claims by name, each with the values of which a token needs one."""
    client_prefix: str = ""
    alternatives: tuple[Jwt, ...] = ()
    """Further issuers whose tokens are accepted instead. `Access.jwts` lists all of them."""


class RateLimit(Value, frozen=True, omit_defaults=True):
    """A number of requests per second, minute or hour."""

    requests: int
    seconds: int
    is_shared: bool = False
    """Whether the gateway's pods divide the limit. Otherwise each of them allows all of it."""


class Access(Value, frozen=True):
    """A service's authentication and rate limits. It names Secrets and never contains a key.

    `holder` is the object that declares the policy. The Secrets are in its namespace, and all
    routes with the same holder count toward the same limits. A client needs one of the keys in the
    Secret `api_keys`, or a token. With an `error`, every request is denied.
    """

    holder: Ref
    api_keys: str = ""
    jwt: Jwt | None = None
    limit: RateLimit | None = None
    client_limit: RateLimit | None = None
    in_cluster: bool = False
    """Whether the policy also applies on cluster-local gateways."""
    error: str = ""
    cors: Cors | None = None
    """The holder's CORS policy, for routes without one. Preflights cannot reach the backend."""

    @property
    def jwts(self) -> tuple[Jwt, ...]:
        """The settings of each accepted issuer."""
        return (self.jwt, *self.jwt.alternatives) if self.jwt else ()

    @property
    def requires_credentials(self) -> bool:
        """Whether anonymous requests are denied."""
        return bool(self.api_keys or self.jwt or self.error)


ACME_PATH = "/.well-known/acme-challenge"
"""The path prefix of ACME HTTP-01 challenges, which is never redirected to HTTPS."""


class Route(Value, frozen=True):
    """The desired routing of one owner under one name.

    `ref` has the owner's group and kind. Providers derive object names from `ref.name`.
    """

    ref: Ref
    owner: Owner
    groups: tuple[HostGroup, ...]
    labels: Pairs = ()
    annotations: Pairs = ()
    tls: tuple[Tls, ...] = ()
    regex_paths: bool = True
    """False if the gateway does not support regular expressions in paths."""
    alias: str = ""
    """Target of an ExternalName Service named after the route, or "" for no Service."""
    https_redirect: bool = False
    """Whether public gateways redirect plain HTTP requests to HTTPS, except below `ACME_PATH`."""
    cors: Cors | None = None
    """The CORS policy on public gateways. It never applies to in-cluster traffic."""
    access: Access | None = None
    """Set by the pipeline for all routes of an owner; see `reconcile.served.access`."""

    @property
    def is_exposed(self) -> bool:
        """Whether requests from outside the cluster can reach any of the groups."""
        return any(group.is_exposed for group in self.groups)

    def hosts(self) -> Iterator[Host]:
        """Yield the hosts of all groups, in order."""
        return (host for group in self.groups for host in group.hosts)

    def filter_hosts(self, is_kept: Callable[[Host], bool]) -> Route:
        """Return a copy with only the accepted hosts, and without the groups that lose all."""
        return self.with_groups(
            tuple(
                replace(group, hosts=hosts)
                for group in self.groups
                if (hosts := tuple(filter(is_kept, group.hosts)))
            )
        )

    def drop_public_groups(self) -> Route:
        """Return a copy with only the groups that no public gateway serves."""
        return self.with_groups(tuple(group for group in self.groups if not group.has_public_entry))

    def with_access(self, access: Access | None) -> Route:
        """Return a copy with the given policy, or this route if it is unchanged."""
        return self if access == self.access else replace(self, access=access)

    def with_groups(self, groups: tuple[HostGroup, ...]) -> Route:
        """Return a copy with the given groups, or this route if they are unchanged."""
        return self if groups == self.groups else replace(self, groups=groups)
