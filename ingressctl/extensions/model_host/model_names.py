"""Ensure that each model name has one owner, and that tenant policies allow it.

As with hosts, the object that serves a name keeps it. Otherwise the older object wins.
"""

from collections.abc import Iterable
from contextlib import suppress

from ingressctl.api import model_host as api
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import Raw, Ref, owner_of
from ingressctl.core.kinds import KNATIVE_INGRESS, KNATIVE_SERVICE
from ingressctl.core.model import DispatchModels, Route
from ingressctl.core.passes import ownership, tenancy
from ingressctl.core.results.outcome import Finding
from ingressctl.core.snapshot import Claim, Reader
from ingressctl.core.source.cluster_local import is_marked_private
from ingressctl.core.status import route_record
from ingressctl.finding_codes import codes

IN_USE, NOT_ALLOWED = codes.MODEL_NAME_CONFLICT, codes.MODEL_NAME_NOT_ALLOWED

_PREFIX = "model "
"""Keeps the claims on model names apart from those on hosts, which have no space."""


def list_claims(obj: Raw, reader: Reader, *, is_eligible: bool) -> tuple[Claim, ...]:
    """Claim the names that an object still serves, and those that it lists.

    `is_eligible` means that its public host is at a gateway that routes by model. Any other object
    would block names that it cannot serve.
    """
    if not (api.lists_models(obj) or tenancy.get_model_host(reader)) or is_marked_private(obj):
        return ()
    desired = None
    with suppress(api.MembershipError):
        desired = api.parse(api.get_annotations(obj)) if is_eligible else None
    owner, served = owner_of(obj), _list_names(read_served(obj))
    restored = _find_dispatch(route_record.read_restored(obj))
    held = (*served, *(restored.names if restored else ()))
    return tuple(
        Claim(owner.ref, _PREFIX + name, name in held, owner.created)
        for name in dict.fromkeys((*served, *_list_names(desired)))
        if _can_claim(name, owner.ref, reader)
    )


def select(
    names: Iterable[str], owner: Ref, reader: Reader
) -> tuple[tuple[str, ...], tuple[Finding, ...]]:
    """Return the names that the owner may use, and a finding for each of the others."""
    checked = {
        name: _check_policy(name, owner, reader) or _check_claims(name, owner, reader)
        for name in names
    }
    kept = tuple(name for name, finding in checked.items() if finding is None)
    return kept, tuple(filter(None, checked.values()))


def read_dispatch(obj: Raw) -> DispatchModels | None:
    """Return the models in the object's record of served routes."""
    return _find_dispatch(route_record.read(obj))


def _find_dispatch(routes: Iterable[Route] | None) -> DispatchModels | None:
    groups = (group for route in routes or () for group in route.groups)
    return next(filter(None, (group.dispatch for group in groups)), None)


def read_served(obj: Raw) -> api.Membership | None:
    """Return the membership that the object is served with."""
    if (served := read_dispatch(obj)) is None:
        return None
    return api.Membership(
        served.names,
        served.path_prefix,
        served.has_affinity,
        served.has_stream_usage,
        served.rewrites,
    )


def _list_names(membership: api.Membership | None) -> tuple[str, ...]:
    return membership.names if membership else ()


def _can_claim(name: str, owner: Ref, reader: Reader) -> bool:
    """Return whether the tenant policies let an owner claim a model name.

    All claims count while the policies are invalid, because routes are kept.
    """
    try:
        return _check_policy(name, owner, reader) is None
    except configmaps.ConfigError:
        return True


def _check_policy(name: str, owner: Ref, reader: Reader) -> Finding | None:
    policy = tenancy.find_policy(owner.namespace, reader)
    if policy is None or policy.is_model_allowed(name, owner.namespace):
        return None
    allowed = ", ".join(policy.list_model_patterns(owner.namespace)) or "none"
    return Finding.of(NOT_ALLOWED, owner, model=name, namespace=owner.namespace, allowed=allowed)


def _check_claims(name: str, owner: Ref, reader: Reader) -> Finding | None:
    claims = (
        claim for claim in reader.claims(_PREFIX + name) if ownership.is_eligible(claim, reader)
    )
    holder = next((claim.holder for claim in claims), owner)
    if holder == owner or _is_same_knative_service(holder, owner):
        return None
    return Finding.of(IN_USE, owner, holder, model=name, holder=str(holder))


def _is_same_knative_service(first: Ref, second: Ref) -> bool:
    """Return whether two references are a Knative Service and its KIngress.

    A prediction for a Knative Service can stand in for its KIngress.
    """
    kinds = {first.group_kind, second.group_kind}
    return first[2:] == second[2:] and kinds == {KNATIVE_INGRESS, KNATIVE_SERVICE}
