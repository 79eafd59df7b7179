"""ClusterDomainClaims, which reserve a domain for the DomainMappings of one namespace."""

from datetime import datetime
from typing import TYPE_CHECKING

from ingressctl.api.refs import Raw, Ref, labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.passes import tenancy
from ingressctl.core.results.outcome import Outcome, Patch, ReconcileFailure
from ingressctl.core.results.shared_objects import SharedChanges, SharedObject
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader
from ingressctl.extensions.serving.resources import DOMAIN_CLAIM, DOMAIN_MAPPING, KINGRESS
from ingressctl.sources.knative.common.reconciliation import Reconciliation

if TYPE_CHECKING:
    from ingressctl.sources.knative.common import child_ingress
else:
    child_ingress = DeferredModule("ingressctl.sources.knative.common.child_ingress")

DOMAIN_CLAIMED = "DomainClaimed"
USER_LABEL = "ingressctl.dev/claimed-by"
"""Names the namespace of the DomainMapping with which an automatic claim is deleted."""


def find_holder(domain: str, reader: Reader) -> str | None:
    """Return the namespace that has claimed a domain, or None if there is no claim."""
    claim = reader.get(_get_ref(domain))
    return None if claim is None else str((claim.get("spec") or {}).get("namespace") or "")


def acquire(state: Reconciliation) -> bool:
    """Claim the domain if possible, set DomainClaimed, and return whether it may be served.

    A new claim counts only once it has been read back, because another namespace may be faster.
    """
    holder = find_holder(state.name, state.reader)
    if finding := tenancy.check_host(state.name, state.owner.ref, state.reader):
        state.findings.append(finding)
        message = f"the namespace may not use host {state.name}"
        state.conditions.set(DOMAIN_CLAIMED, "False", "HostNotAllowed", message)
    elif holder == state.namespace:
        state.conditions.set(DOMAIN_CLAIMED, "True")
    elif holder is not None:
        _refuse(state, f'namespace "{state.namespace}" does not own ClusterDomainClaim for')
        # The stored KIngress would keep the host from the namespace that now holds the claim.
        name = child_ingress.get_name(state.obj)
        state.obsolete.append(Ref(*KINGRESS.identity, state.namespace, name))
    elif knative_hosts.load_network_config(state.reader).creates_claims:
        _create(state)
    else:
        _refuse(state, "autocreate-cluster-domain-claims is off; create a ClusterDomainClaim for")
    return state.conditions.is_true(DOMAIN_CLAIMED)


def release(mapping: Ref, reader: Reader) -> SharedChanges:
    """Delete the claim of a deleted DomainMapping, unless administrators manage the claims."""
    is_automatic = knative_hosts.load_network_config(reader).creates_claims
    if is_automatic and find_holder(mapping.name, reader) == mapping.namespace:
        return SharedChanges(obsolete=(_get_ref(mapping.name),))
    return SharedChanges()


def is_released_by_label(reader: Reader) -> bool:
    """Return whether `reconcile` releases claims, in place of a finalizer on the mapping.

    Only a controller knows that a mapping is gone. A simulation may not have read its namespace.
    """
    is_controller = reader.settings.watched_namespaces is not None
    return is_controller and reader.is_enabled(Switch.OMIT_DOMAIN_FINALIZER)


def mark_for_release(state: Reconciliation) -> None:
    """Label the mapping's automatic claim, so that `reconcile` deletes it without a finalizer."""
    if not release(state.owner.ref, state.reader).is_empty:
        labels = {USER_LABEL: state.namespace}
        state.patches.append(Patch(_get_ref(state.name), {"metadata": {"labels": labels}}))


def reconcile(obj: Raw, *, reader: Reader, now: datetime) -> Outcome:
    """Delete a labeled claim whose DomainMapping no longer exists in a watched namespace."""
    namespace, watched = labels_of(obj).get(USER_LABEL), reader.settings.watched_namespaces
    if not namespace or watched is None or (watched and namespace not in watched):
        return Outcome(objects=())
    mapping = Ref(*DOMAIN_MAPPING.identity, namespace, ref_of(obj).name)
    shared = SharedChanges() if reader.exists(mapping) else release(mapping, reader)
    return Outcome(objects=(), shared=shared)


def _create(state: Reconciliation) -> None:
    is_labeled = is_released_by_label(state.reader)
    labels = {"labels": {USER_LABEL: state.namespace}} if is_labeled else {}
    claim = {
        "apiVersion": DOMAIN_CLAIM.api_version(DOMAIN_CLAIM.versions[0]),
        "kind": DOMAIN_CLAIM.kind,
        "metadata": {"name": state.name, **labels},
        "spec": {"namespace": state.namespace},
    }
    state.shared = SharedChanges(objects=(SharedObject(claim),))
    message = "The ClusterDomainClaim is being created."
    state.conditions.set(DOMAIN_CLAIMED, "Unknown", "DomainClaimPending", message)


def _refuse(state: Reconciliation, problem: str) -> None:
    message = "The domain name is already in use by another DomainMapping"
    state.conditions.set(DOMAIN_CLAIMED, "False", "DomainAlreadyClaimed", message)
    state.errors.append(ReconcileFailure(f'{problem} "{state.name}"', "routes", "metadata.name"))


def _get_ref(domain: str) -> Ref:
    return Ref(*DOMAIN_CLAIM.identity, "", domain)
