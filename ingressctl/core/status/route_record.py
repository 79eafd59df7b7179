"""Record the routes that are served over xDS in their owner's ``status.annotations``.

Other providers store routes as Kubernetes objects, which outlive the controller. The record gives
xDS routes the same lifetime: an owner that cannot be routed now keeps its recorded routes, in every
controller replica. The annotation is in one of four states:

    annotation     meaning                                         `read` returns
    absent         the owner was never served over xDS             None
    `NO_ROUTES`    it was served, and its routes were withdrawn    ()
    `TOO_LARGE`    it is served, but its routes exceed a limit     None
    other text     its routes as JSON, in zlib and then Base64     the routes

So None from `read` means that the routes are unknown, and () that there are none.
"""

from collections.abc import Mapping
from functools import lru_cache
from typing import Any

import msgspec

from ingressctl.api import backups
from ingressctl.api.formats import compression
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.records import replace
from ingressctl.api.refs import Owner, Raw, Ref, owner_of
from ingressctl.core.control_annotations import PROVISIONAL_HOSTS
from ingressctl.core.model import Route, Service

ANNOTATION = "ingressctl.dev/served-routes"

MAX_JSON_BYTES = compression.MAX_BYTES
MAX_STORED_BYTES = 256 << 10
"""A larger record could push its owner past the API server's size limit."""
NO_ROUTES = ""
"""Replaces the record of an owner that is no longer served."""
TOO_LARGE = "too-large"
"""Replaces a record that exceeds a limit, so that an outdated one does not stay."""


Status = Mapping[str, Any]


def get_text(obj: Raw) -> str | None:
    """Return the stored annotation, or None if there is none."""
    text = get_mapping(obj.get("status"), "annotations").get(ANNOTATION)
    return text if isinstance(text, str) else None


def read(obj: Raw) -> tuple[Route, ...] | None:
    """Return the recorded routes, or None if the record is missing, invalid or another object's."""
    return _read(obj, owner_of(obj))


def is_protected(obj: Raw) -> bool:
    """Return whether the recorded routes demand credentials."""
    return any(route.access and route.access.requires_credentials for route in read(obj) or ())


def read_restored(obj: Raw) -> tuple[Route, ...] | None:
    """Return the routes that a restored object had under its earlier UID, or None.

    They show which names the object held. They are never served, because the spec may be newer.
    """
    if not backups.get_restore_name(obj) or read(obj) is not None:
        return None
    return _read(obj, owner_of(obj)._replace(uid=""))


def _read(obj: Raw, owner: Owner) -> tuple[Route, ...] | None:
    text = get_text(obj)
    if text is None or text == TOO_LARGE:
        return None
    if text == NO_ROUTES:
        return ()
    routes = _decode(text)
    if routes is None or not all(_belongs_to(route, owner) for route in routes):
        return None
    return tuple(replace(route, owner=owner) for route in routes)


@lru_cache(maxsize=16)
def _decode(text: str) -> tuple[Route, ...] | None:
    """Return the routes of a record, or None if it is invalid. One reconcile reads it often."""
    try:
        return msgspec.json.decode(compression.decompress(text), type=tuple[Route, ...])
    except ValueError, RecursionError:
        return None


def build_update(obj: Raw, routes: tuple[Route, ...]) -> str | None:
    """Return the annotation that records `routes`, or None if the stored one is up to date."""
    stored = get_text(obj)
    if not routes:
        # A restored record stays, because it shows which names the object held.
        if stored in (None, NO_ROUTES) or read_restored(obj):
            return None
        return NO_ROUTES
    data = msgspec.json.encode(sorted(map(_drop_metadata, routes), key=lambda route: route.ref))
    # Compare the JSON, because the compressed bytes depend on the zlib version.
    if stored and data == compression.decompress(stored):
        return None
    text = compression.compress(data)
    if len(data) > MAX_JSON_BYTES or len(text) > MAX_STORED_BYTES:
        text = TOO_LARGE
    return None if text == stored else text


def differs_only_in_rules(obj: Raw, routes: tuple[Route, ...]) -> bool:
    """Return whether the record already has the hosts, gateways and access policies of `routes`."""
    recorded = read(obj)
    return recorded is not None and _drop_rules(recorded) == _drop_rules(routes)


def _drop_rules(routes: tuple[Route, ...]) -> dict[Ref, Route]:
    return {
        route.ref: replace(route, groups=tuple(replace(item, rules=()) for item in route.groups))
        for route in map(_drop_metadata, routes)
    }


def with_text(status: Status, text: str | None) -> Status:
    """Return the status with the annotation set to `text`, or unchanged if `text` is None."""
    annotations = get_mapping(status, "annotations")
    if text is None or annotations.get(ANNOTATION) == text:
        return status
    return {**status, "annotations": {**annotations, ANNOTATION: text}}


def _drop_metadata(route: Route) -> Route:
    """Remove the labels, and all annotations except the one that the mass-change guard reads.

    A missing access policy is left out, so that every release writes the same record.
    """
    kept = tuple(item for item in route.annotations if item[0] == PROVISIONAL_HOSTS)
    access: Any = route.access or msgspec.UNSET
    return replace(route, labels=(), annotations=kept, access=access)


def _belongs_to(route: Route, owner: Owner) -> bool:
    """Return whether a route is the owner's, and leads only to its namespace.

    A status can be copied to another object, which must not get the routes or the backends. An
    owner without a UID matches a record with any.
    """
    namespace = owner.ref.namespace
    return (
        route.owner.ref == owner.ref
        and route.ref.namespace == namespace
        and owner.uid in ("", route.owner.uid)
        and all(
            split.target.namespace == namespace
            for group in route.groups
            for rule in group.rules
            for split in (*rule.splits, *rule.mirrors)
            if isinstance(split.target, Service)
        )
    )
