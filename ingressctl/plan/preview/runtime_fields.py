"""Keep the fields that follow a revision's load and pods out of a preview.

Only the running autoscaler knows the load, and the user may not be allowed to read the activator's
Endpoints, so a simulation cannot predict these fields of an object that is already in a cluster.
"""

from ingressctl.api.refs import Raw, controller_ref, kind_of
from ingressctl.extensions.serving import resources
from ingressctl.plan.manifests import overlay

_SPEC_FIELDS = {
    resources.POD_AUTOSCALER.identity: (resources.SERVERLESS_SERVICE, ("mode", "numActivators")),
    resources.REVISION.identity: (resources.DEPLOYMENT, ("replicas",)),
}
"""By the kind of an owner, the kind of its child and the fields of the child's spec."""


def keep_stored(simulated: Raw, stored: Raw | None) -> Raw:
    """Return a simulated object with the stored values of the fields that it cannot predict."""
    if stored is None or stored is simulated or not overlay.is_live(stored):
        return simulated
    kind, owner = kind_of(stored), controller_ref(stored)
    if owner is None:
        return simulated
    is_endpoints = kind == resources.ENDPOINTS.identity
    if is_endpoints and owner.group_kind == resources.SERVERLESS_SERVICE.identity:
        return _copy_fields(stored, simulated, ("subsets",))
    child, fields = _SPEC_FIELDS.get(owner.group_kind, (None, ()))
    if child is None or child.identity != kind:
        return simulated
    spec = _copy_fields(stored.get("spec") or {}, simulated.get("spec") or {}, fields)
    return {**simulated, "spec": spec}


def _copy_fields(source: Raw, target: Raw, fields: tuple[str, ...]) -> Raw:
    kept = {key: value for key, value in target.items() if key not in fields}
    return kept | {key: source[key] for key in fields if key in source}
