"""Read Ingresses into a route table.

Requests are matched by class, host (``*.x`` covers one label), exact path, longest prefix by path
element, and finally the default backend. Ties go to the older object. `nginx_rules` adds what the
annotations of ingress-nginx change.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field
from typing import Any

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.refs import (
    INGRESS_CLASS_ANNOTATION,
    Raw,
    Ref,
    annotations_of,
    kind_of,
    ref_of,
    uid_of,
)
from ingressctl.core.access import controller_annotations
from ingressctl.core.kinds import INGRESS, INGRESS_CLASS
from ingressctl.core.model import Match, Service, WeightedBackend
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing.service_protocols import list_ports
from ingressctl.core.snapshot import Reader
from ingressctl.core.source.checks import get_age_key, get_spec
from ingressctl.core.table import Table, TableMatch, VirtualHost
from ingressctl.providers.ingress import (
    nginx_annotations,
    nginx_rules,
    paths,
)
from ingressctl.providers.ingress.nginx_annotations import Annotations
from ingressctl.providers.ingress.paths import IngressPath

DEFAULT_CLASS = "ingressclass.kubernetes.io/is-default-class"


@dataclass(slots=True)
class _ClassBuilder:
    """The paths of one IngressClass, oldest first."""

    by_host: dict[str, list[IngressPath]] = field(default_factory=dict)
    canaries: list[tuple[str, IngressPath]] = field(default_factory=list)
    aliases: dict[str, IngressPath] = field(default_factory=dict)
    findings: list[Finding] = field(default_factory=list)
    tls_hosts: set[str] = field(default_factory=set)
    """The hosts for which ingress-nginx has a certificate."""


def build_table(objects: Iterable[Raw], *, reader: Reader) -> Table:
    """Build a table from the Ingresses among `objects`."""
    classes: dict[str, _ClassBuilder] = defaultdict(_ClassBuilder)
    ingresses = [obj for obj in objects if kind_of(obj) == INGRESS]
    for obj in sorted(ingresses, key=get_age_key):
        _add_ingress(obj, classes[resolve_class(obj, reader)], reader)
    hosts = tuple(host for name, builder in classes.items() for host in _build_hosts(name, builder))
    findings = dict.fromkeys(
        finding for builder in classes.values() for finding in builder.findings
    )
    known = tuple(ref_of(obj).name for obj in reader.list(INGRESS_CLASS))
    return Table("ingress", hosts, findings=tuple(findings), known=known)


def resolve_class(obj: Raw, reader: Reader) -> str:
    """Return the class from the spec, the legacy annotation or the default, or ""."""
    if named := _get_named_class(obj):
        return named
    classes = reader.list(INGRESS_CLASS)
    default = (item for item in classes if annotations_of(item).get(DEFAULT_CLASS) == "true")
    return next((ref_of(item).name for item in default), "")


def is_stored_without_class(obj: Raw) -> bool:
    """Return whether an Ingress is older than the default class, which admission would have set."""
    return bool(uid_of(obj)) and not _get_named_class(obj)


def _get_named_class(obj: Raw) -> str:
    named = get_spec(obj).get("ingressClassName")
    return str(named or annotations_of(obj).get(INGRESS_CLASS_ANNOTATION) or "")


def read_nginx_annotations(obj: Raw, reader: Reader) -> Annotations | None:
    """Return an Ingress's ingress-nginx annotations, or None if another controller serves it."""
    return nginx_annotations.parse(obj, find_controller(obj, reader))


def find_controller(obj: Raw, reader: Reader) -> str:
    """Return the controller of an Ingress's class, or the class name if that is all we know."""
    name = resolve_class(obj, reader)
    return str(get_spec(reader.get(Ref(*INGRESS_CLASS, "", name)) or {}).get("controller") or name)


def list_protections(obj: Raw, reader: Reader) -> tuple[str, ...]:
    """Return the annotations with which an Ingress's controller keeps clients out."""
    controller = find_controller(obj, reader)
    return tuple(controller_annotations.list_enforced(annotations_of(obj), controller))


def _add_ingress(obj: Raw, builder: _ClassBuilder, reader: Reader) -> None:
    nginx = read_nginx_annotations(obj, reader)
    by_host = _read_paths(obj, nginx, reader)
    if nginx:
        builder.findings += nginx_annotations.check(nginx)
        entries = list_items(get_spec(obj), "tls")
        builder.tls_hosts.update(
            str(host).lower() for entry in entries for host in entry.get("hosts") or ()
        )
    if nginx and not uid_of(obj):  # a stored Ingress has passed the webhook
        builder.findings += nginx_rules.check_paths(
            entry for found in by_host.values() for entry in found
        )
    for host, found in by_host.items():
        if nginx and nginx.is_on("canary"):
            builder.canaries += ((host, path) for path in found if path.splits)
            continue
        # ingress-nginx takes a host's default backend only from the first Ingress with that host.
        has_default = not nginx or host == "*" or host not in builder.by_host
        served = (path for path in found if has_default or not path.is_default)
        builder.by_host.setdefault(host, []).extend(served)
        for alias in nginx.get("server-alias").split(",") if nginx and found else ():
            builder.aliases.setdefault(alias.strip().lower(), found[0])


def _read_paths(
    obj: Raw, nginx: Annotations | None, reader: Reader
) -> dict[str, list[IngressPath]]:
    """Return the paths by host. The default backend applies to each of them, and to all others."""
    ref, spec = ref_of(obj), get_spec(obj)
    protections = list_protections(obj, reader)
    default = []
    if backend := spec.get("defaultBackend"):
        splits = _read_backend(backend, ref, reader)
        default = [IngressPath(ref, paths.DEFAULT_BACKEND, "", "", splits, nginx, protections)]
    # If an Ingress has rules, ingress-nginx uses its default backend only for their hosts.
    is_catch_all = default and not (nginx and spec.get("rules"))
    by_host = {"*": list(default)} if is_catch_all else {}
    for index, rule in enumerate(spec.get("rules") or ()):
        by_host.setdefault(str(rule.get("host") or "*").lower(), list(default)).extend(
            IngressPath(
                ref,
                f"rules[{index}].paths[{number}]",
                str(path.get("path") or "/"),
                str(path.get("pathType") or "Prefix"),
                _read_backend(path.get("backend") or {}, ref, reader),
                nginx,
                protections,
            )
            for number, path in enumerate((rule.get("http") or {}).get("paths") or ())
        )
    return by_host


def _build_hosts(name: str, builder: _ClassBuilder) -> Iterator[VirtualHost]:
    entries, canaries = (name,) if name else (), _attach_canaries(builder)
    for host, found in builder.by_host.items():
        rules = tuple(nginx_rules.build_host_rules(found, canaries))
        plain = nginx_rules.redirect_to_https(rules, found) if host in builder.tls_hosts else rules
        if plain == rules:
            yield VirtualHost(entries, (host,), rules, one_label=True)
        else:
            yield VirtualHost(entries, (host,), rules, (443,), one_label=True, scheme="https")
            yield VirtualHost(entries, (host,), plain, (80,), one_label=True, scheme="http")
    for alias, path in builder.aliases.items():
        if alias and alias not in builder.by_host:
            reason = nginx_rules.describe_unread(["server-alias"])
            rule = paths.build_undecided_rule(path, TableMatch(Match()), reason)
            yield VirtualHost(entries, (alias,), (rule,))


def _attach_canaries(builder: _ClassBuilder) -> nginx_rules.Canaries:
    """Find the main backend of each canary, and report those that have none."""
    attached: dict[tuple[WeightedBackend, ...], IngressPath] = {}
    for host, canary in builder.canaries:
        key = (canary.path, canary.path_type)
        mains = (
            other for other in builder.by_host.get(host, ()) if (other.path, other.path_type) == key
        )
        main = next(mains, None)
        if main is None or not main.splits:
            problem = f"no main Ingress in the input has host {host} and path {canary.path or '/'}"
            remedy = "give the canary the same host, path and pathType as its main Ingress"
        elif (first := attached.setdefault(main.splits, canary)).source != canary.source:
            problem = f"the backend of {main.source} already has the canary {first.source}"
            remedy = "ingress-nginx uses one canary for each backend; finish that one first"
        else:
            continue
        assert canary.nginx is not None
        builder.findings.append(
            nginx_annotations.report_ignored(canary.nginx, "canary", problem, remedy)
        )
    return attached


def _read_backend(
    backend: Mapping[str, Any], ref: Ref, reader: Reader
) -> tuple[WeightedBackend, ...]:
    service = backend.get("service") or {}
    if not service:
        return ()
    name, port = str(service.get("name")), service.get("port") or {}
    number = int(port.get("number") or 0)
    if not number and port.get("name"):
        ports = list_ports(reader.get(Ref("", "Service", ref.namespace, name)))
        named = (item for item in ports if item.get("name") == str(port["name"]))
        number = next((int(item.get("port") or 0) for item in named), 0)
    return (WeightedBackend(Service(ref.namespace, name), number),)
