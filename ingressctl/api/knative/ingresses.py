"""A typed view of Knative's Ingress (KIngress), with Knative's defaults applied.

`parse` checks types only. `ingress_validation` decides whether the spec can be served.
"""

import hashlib
from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Literal

import msgspec

from ingressctl.api import kinds
from ingressctl.api.formats.mappings import get_mapping, list_items
from ingressctl.api.formats.messages import msgspec_errors
from ingressctl.api.observed_generation import get_generation, is_observed
from ingressctl.api.records import replace
from ingressctl.api.refs import Kind, Owner, Raw, Ref, annotations_of, labels_of, owner_of

KIND: Kind = kinds.KNATIVE_INGRESS
API_VERSION = "networking.internal.knative.dev/v1alpha1"

CLASS_ANNOTATION = "networking.knative.dev/ingress.class"
TAG_HOSTS_ANNOTATION = "networking.internal.knative.dev/tag-to-host"
CLASS_SUFFIX = ".ingress.networking.knative.dev"
INGRESS_LABEL = "networking.internal.knative.dev/ingress"
CONTOUR_PARENT_LABEL = "contour.networking.knative.dev/parent"
FINALIZER = "ingresses.networking.internal.knative.dev"
"""The finalizer of Knative's adapters. Sharing it lets either side finish a deletion."""

HASH_HEADER = "K-Network-Hash"
HASH_OVERRIDE = "override"
"""The value of `HASH_HEADER` in a probe. The gateway replaces it with the version it serves."""

Visibility = Literal["ExternalIP", "ClusterLocal"]
EXTERNAL: Visibility = "ExternalIP"
CLUSTER_LOCAL: Visibility = "ClusterLocal"

_GO_ESCAPES = tuple((char.encode(), rb"\u%04x" % ord(char)) for char in "<>&\u2028\u2029")


class IngressTypeError(ValueError):
    """A field has the wrong type or an unknown value. `path` names it."""

    def __init__(self, path: str, problem: str) -> None:
        super().__init__(f"{path}: {problem}")
        self.path = path
        self.problem = problem


class _Field(msgspec.Struct, frozen=True, gc=False, rename="camel", omit_defaults=True):
    """Part of the spec. Field order and omissions match Knative's JSON, which is hashed."""


class HeaderMatch(_Field, frozen=True, omit_defaults=False):
    """The exact value that a request header must have."""

    exact: str = ""


class Split(_Field, frozen=True):
    """A backend. `service_port` is a port number or name."""

    service_namespace: str = ""
    service_name: str = ""
    service_port: int | str = 0
    percent: int = 0
    append_headers: dict[str, str] = {}


class Path(_Field, frozen=True):
    """A match and its backends. `path` is a literal prefix, and "" matches everything."""

    path: str = ""
    rewrite_host: str = ""
    headers: dict[str, HeaderMatch] = {}
    splits: tuple[Split, ...] = ()
    append_headers: dict[str, str] = {}


class Http(_Field, frozen=True):
    """The paths of a rule. The first match wins."""

    paths: tuple[Path, ...] = ()


class Rule(_Field, frozen=True, omit_defaults=False):
    """The paths of a set of hosts."""

    hosts: tuple[str, ...] = ()
    visibility: Visibility = EXTERNAL
    http: Http | None = None

    @property
    def paths(self) -> tuple[Path, ...]:
        """The paths, or none if `http` is missing."""
        return self.http.paths if self.http else ()

    @property
    def is_local(self) -> bool:
        """Whether the rule is reachable only from inside the cluster."""
        return self.visibility == CLUSTER_LOCAL


class Tls(_Field, frozen=True):
    """A certificate for `hosts`."""

    hosts: tuple[str, ...] = ()
    secret_name: str = ""
    secret_namespace: str = ""

    @property
    def secret(self) -> Ref:
        """The Secret that holds the certificate."""
        return Ref("", "Secret", self.secret_namespace, self.secret_name)


class Spec(_Field, frozen=True):
    """The spec of a KIngress."""

    tls: tuple[Tls, ...] = ()
    rules: tuple[Rule, ...] = ()
    http_option: Literal["", "Enabled", "Redirected"] = ""


class KIngress(msgspec.Struct, frozen=True, gc=False):
    """A KIngress. `hash` identifies the spec as it was written, and is what probes expect."""

    owner: Owner
    labels: Mapping[str, str]
    annotations: Mapping[str, str]
    generation: int
    rules: tuple[Rule, ...]
    tls: tuple[Tls, ...]
    http_option: str
    hash: str
    is_ready: bool = False
    """Whether the stored status is Ready for this generation."""

    @property
    def name(self) -> str:
        """The object's name."""
        return self.owner.ref.name

    @property
    def namespace(self) -> str:
        """The object's namespace."""
        return self.owner.ref.namespace

    @property
    def is_redirected(self) -> bool:
        """Whether plain HTTP requests to public hosts are redirected to HTTPS."""
        return self.http_option == "Redirected"

    def iter_splits(self) -> Iterator[Split]:
        """Yield the backends of all paths."""
        return (split for rule in self.rules for path in rule.paths for split in path.splits)

    def list_hosts(self, visibility: Visibility) -> tuple[str, ...]:
        """Return the distinct hosts of the rules with this visibility, sorted."""
        rules = (rule for rule in self.rules if rule.visibility == visibility)
        return tuple(sorted({host for rule in rules for host in rule.hosts}))

    def select_tls(self, visibility: Visibility) -> tuple[Tls, ...]:
        """Return, for each rule with this visibility, the entries that cover all its hosts."""
        return tuple(
            entry
            for rule in self.rules
            if rule.visibility == visibility and rule.hosts
            for entry in self.tls
            if set(rule.hosts).issubset(entry.hosts)
        )

    def list_certified_hosts(self) -> frozenset[str]:
        """Return the lowercase hosts of the certificates that public rules use."""
        return frozenset(
            host.lower() for entry in self.select_tls(EXTERNAL) for host in entry.hosts
        )

    def with_probe_paths(self, version: str = "") -> KIngress:
        """Return a copy in which each rule starts with probe copies of its paths.

        A probe path reports `version`, by default the hash, to the backend, which echoes it.
        """
        rules = tuple(_add_probe_paths(rule, version or self.hash) for rule in self.rules)
        return replace(self, rules=rules)


def list_local_gateway_hosts(obj: Raw) -> list[str]:
    """Return the DNS names of the local gateways that a KIngress's status reports."""
    addresses = list_items(get_mapping(obj, "status", "privateLoadBalancer"), "ingress")
    return [host for address in addresses if (host := address.get("domainInternal"))]


def get_class(obj: Raw) -> str:
    """Return the ingress class, or "" if the object has none."""
    return str(annotations_of(obj).get(CLASS_ANNOTATION) or "")


def expand_class(name: str) -> str:
    """Return the full name of an ingress class, such as that of ``kourier``."""
    return name if "." in name else name + CLASS_SUFFIX


def is_ready(obj: Raw) -> bool:
    """Return whether a KIngress is Ready for its current generation."""
    status = obj.get("status") or {}
    return is_observed(obj) and any(
        item.get("type") == "Ready" and item.get("status") == "True"
        for item in status.get("conditions") or ()
    )


def parse(obj: Raw) -> KIngress:
    """Return the view of a KIngress. Raises IngressTypeError."""
    spec, owner = _parse_spec(obj), owner_of(obj)
    return KIngress(
        owner,
        labels_of(obj),
        annotations_of(obj),
        get_generation(obj),
        spec.rules,
        spec.tls,
        spec.http_option,
        compute_hash(spec, owner.ref),
        is_ready(obj),
    )


def parse_rules(obj: Raw) -> tuple[Rule, ...]:
    """Return the rules of a KIngress, or none if it is malformed."""
    try:
        return _parse_spec(obj).rules
    except IngressTypeError:
        return ()


def has_only_local_rules(obj: Raw) -> bool:
    """Return whether all rules are cluster-local. The spec may be malformed or oversized."""
    match obj.get("spec"):
        case {"rules": list(rules)} if rules:
            return all(
                isinstance(rule, dict) and rule.get("visibility") == CLUSTER_LOCAL for rule in rules
            )
    return False


def compute_hash(spec: Spec, ref: Ref) -> str:
    """Return Knative's digest of a spec: SHA-256 of its Go JSON, namespace and name."""
    text = msgspec.json.encode(spec, order="deterministic").replace(b'{"hosts":[],', b"{")
    for start in (b"[{", b",{"):  # Go writes a split's namespace even if it is empty
        text = text.replace(
            start + b'"serviceName"', start + b'"serviceNamespace":"","serviceName"'
        )
    for char, escape in _GO_ESCAPES:
        text = text.replace(char, escape)
    return hashlib.sha256(text + f"{ref.namespace}{ref.name}".encode()).hexdigest()


def is_probe_path(path: Path) -> bool:
    """Return whether a path matches only probes."""
    return HASH_HEADER in path.headers


def build_rule(hosts: Sequence[str], visibility: Visibility, paths: list[Raw]) -> Raw:
    """Return a rule of a KIngress."""
    return {"hosts": sorted(hosts), "visibility": visibility, "http": {"paths": paths}}


def build_split(namespace: str, name: str, port: int | str, percent: int = 100) -> dict[str, Any]:
    """Return a backend of a path."""
    return {
        "serviceNamespace": namespace,
        "serviceName": name,
        "servicePort": port,
        "percent": percent,
    }


def read_tag_hosts(annotations: Mapping[str, str]) -> Mapping[str, list[str]]:
    """Return the hosts at which a KIngress serves each tag."""
    text = annotations.get(TAG_HOSTS_ANNOTATION)
    try:
        return msgspec.json.decode(text, type=dict[str, list[str]]) if text else {}
    except msgspec.DecodeError:  # users can set the annotation
        return {}


def _parse_spec(obj: Raw) -> Spec:
    try:
        spec = _convert(obj.get("spec") or {})
    except msgspec.ValidationError as error:
        path, problem = msgspec_errors.split(error, "spec")
        raise IngressTypeError(path, problem.replace("`", "")) from None
    return replace(spec, rules=tuple(map(_default_percents, spec.rules)))


def _convert(spec: Any) -> Spec:
    """Convert a spec to its typed form, and normalize it only if that fails.

    Normalizing costs more than converting, and few specs need it.
    """
    try:
        return msgspec.convert(spec, Spec)
    except msgspec.ValidationError:
        return msgspec.convert(_normalize(spec), Spec)


def _normalize(value: Any) -> Any:
    """Drop nulls and empty visibilities, which Go treats as unset."""
    if isinstance(value, dict):
        return {
            key: _normalize(item) if isinstance(item, (dict, list)) else item
            for key, item in value.items()
            if item is not None and (item or key != "visibility")
        }
    return [_normalize(item) for item in value] if isinstance(value, list) else value


def _default_percents(rule: Rule) -> Rule:
    """Send all traffic to a path's only backend if it has no percentage."""
    if not any(map(_lacks_percent, rule.paths)):
        return rule
    paths = tuple(
        replace(path, splits=(replace(path.splits[0], percent=100),))
        if _lacks_percent(path)
        else path
        for path in rule.paths
    )
    return replace(rule, http=Http(paths))


def _lacks_percent(path: Path) -> bool:
    return len(path.splits) == 1 and not path.splits[0].percent


def _add_probe_paths(rule: Rule, version: str) -> Rule:
    probes = tuple(
        replace(
            path,
            headers={**path.headers, HASH_HEADER: HeaderMatch(HASH_OVERRIDE)},
            append_headers={**path.append_headers, HASH_HEADER: version},
        )
        for path in rule.paths
    )
    return replace(rule, http=Http((*probes, *rule.paths)))
