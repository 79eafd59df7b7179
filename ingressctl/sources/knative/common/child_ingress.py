"""The parts of a KIngress that Routes and DomainMappings build and report on in the same way."""

from collections.abc import Mapping, Sequence
from urllib.parse import urlsplit

from ingressctl.api.knative import ingresses, keys, names
from ingressctl.api.observed_generation import is_observed
from ingressctl.api.records import Record, replace
from ingressctl.api.refs import Raw, Ref, annotations_of, owner_of, ref_of
from ingressctl.core import findings
from ingressctl.core.access.checks import REASONS
from ingressctl.core.results.outcome import Finding
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.core.status import conditions
from ingressctl.extensions.kingress import classes
from ingressctl.extensions.serving.resources import KINGRESS
from ingressctl.sources.knative.common import access
from ingressctl.sources.knative.common.reconciliation import (
    Reconciliation,
    get_annotation,
    get_readiness,
)

INGRESS_READY = "IngressReady"

_HTTP_PROTOCOL = ("networking.knative.dev/httpOption", "networking.knative.dev/http-protocol")
_HTTP_OPTIONS = {"enabled": "Enabled", "redirected": "Redirected"}
_NOT_INHERITED = (
    keys.LAST_APPLIED,
    classes.ANNOTATIONS[1],
    "networking.knative.dev/certificate-class",
)


class HttpOptionError(ValueError):
    """The http-protocol annotation has an unknown value."""


class Tls(Record):
    """The `spec.tls` entries of a KIngress, and the pending HTTP-01 challenges it must route."""

    entries: Sequence[Raw] = ()
    challenges: Sequence[Raw] = ()


NO_TLS = Tls()


def get_name(owner: Raw) -> str:
    """Return the name of the owner's KIngress."""
    return names.build_child_name(ref_of(owner).name, "")


def get_stored(owner: Raw, reader: Reader) -> Raw | None:
    """Return the KIngress that the owner controls, or None."""
    stored = reader.get(Ref(*KINGRESS.identity, ref_of(owner).namespace, get_name(owner)))
    return stored if stored and owner_of(owner).controls(stored) else None


def find_unprotected(owner: Raw, reader: Reader) -> Raw | None:
    """Return the owner's KIngress if another controller serves public rules that it must not."""
    stored = get_stored(owner, reader)
    return stored if stored and access.find_foreign_obstacle(stored, reader) else None


def inherit_annotations(owner: Raw) -> dict[str, str]:
    """Return the annotations that the owner passes on to its KIngress and Certificates."""
    return {key: text for key, text in annotations_of(owner).items() if key not in _NOT_INHERITED}


def select_class(owner: Raw, stored: Raw | None, reader: Reader) -> str:
    """Return the annotated class, the configured one, or else a default."""
    return classes.find_configured(owner, reader) or classes.select_default(
        ingresses.get_class(stored or {}), reader.settings.ingress_classes
    )


def build_spec(owner: Raw, rules: list[Raw], tls: Tls, reader: Reader) -> Raw:
    """Return a KIngress spec. Raises HttpOptionError."""
    annotated = get_annotation(owner, _HTTP_PROTOCOL)
    if annotated and annotated.lower() not in _HTTP_OPTIONS:
        raise HttpOptionError(
            f"annotation {_HTTP_PROTOCOL[1]} is {annotated!r}; use enabled or redirected"
        )
    protocol = annotated.lower() or knative_hosts.load_network_config(reader).http_protocol
    spec = {"rules": rules, "tls": list(tls.entries), "httpOption": _HTTP_OPTIONS.get(protocol)}
    return {key: value for key, value in spec.items() if value}


def group_challenge_paths(tls: Tls) -> dict[str, list[Raw]]:
    """Return the paths that route ACME challenges to their solvers, by host."""
    paths: dict[str, list[Raw]] = {}
    for challenge in sorted(tls.challenges, key=lambda item: item.get("url") or ""):
        url = urlsplit(challenge.get("url") or "")
        backend = (challenge.get(f"service{field}") for field in ("Namespace", "Name", "Port"))
        namespace, name, port = backend
        if url.netloc and namespace and name and port:
            path = {"path": url.path, "splits": [ingresses.build_split(namespace, name, port)]}
            paths.setdefault(url.netloc, []).append(path)
    return paths


def declare(
    state: Reconciliation,
    spec: Raw,
    labels: Mapping[str, str],
    annotations: Mapping[str, str],
    *,
    is_pinned: bool = False,
) -> None:
    """Add the KIngress as a child, and set IngressReady. Raises NotOwnedError."""
    name = get_name(state.obj)
    stored = state.get_child(KINGRESS, name)
    annotations = {
        **inherit_annotations(state.obj),
        **annotations,
        ingresses.CLASS_ANNOTATION: select_class(state.obj, stored, state.reader),
    }
    child = state.add_child(KINGRESS, name, labels, annotations, is_pinned=is_pinned, spec=spec)
    if obstacle := access.find_foreign_obstacle(child, state.reader):
        _withdraw_public_rules(state, obstacle)
        return
    current = stored if stored and is_observed(stored) and _has_spec(stored, spec) else {}
    if state.assumes_ready and not (current and get_readiness(current) == "False"):
        state.conditions.set(INGRESS_READY, "True")
    elif conditions.get_status(current.get("status") or {}, "Ready"):
        state.copy_ready(INGRESS_READY, current)
    else:
        mark_not_configured(state)


def _withdraw_public_rules(state: Reconciliation, obstacle: Finding) -> None:
    """Reduce the KIngress that was just declared to its cluster-local rules, or delete it."""
    child = state.children.pop()
    spec = child.body["spec"]
    if rules := [rule for rule in spec["rules"] if rule["visibility"] == ingresses.CLUSTER_LOCAL]:
        state.children.append(replace(child, body={**child.body, "spec": {"rules": rules}}))
    else:
        state.obsolete.append(child.ref)
    state.findings.append(obstacle)
    message = findings.format_message(obstacle)
    state.conditions.set(INGRESS_READY, "False", REASONS[obstacle.code], message)


def mark_not_configured(state: Reconciliation) -> None:
    """Report that no gateway serves the current spec yet."""
    message = "Ingress has not yet been reconciled."
    state.conditions.set(INGRESS_READY, "Unknown", "IngressNotConfigured", message)


def _has_spec(stored: Raw, spec: Raw) -> bool:
    """Return whether the stored spec equals `spec`, apart from empty and defaulted fields."""
    if stored.get("spec") == spec:
        return True
    try:
        return ingresses.parse(stored).hash == ingresses.parse({**stored, "spec": spec}).hash
    except ingresses.IngressTypeError:
        return False
