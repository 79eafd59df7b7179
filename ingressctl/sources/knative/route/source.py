"""The source declaration for Routes."""

from typing import TYPE_CHECKING

from ingressctl.core.deferred import DeferredModule
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Admission, Commands, Restrictions, Source, Writes
from ingressctl.core.source.permissions import SERVING
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.route import visibility

if TYPE_CHECKING:
    from ingressctl.sources.knative.route import exposure, reconcile
else:
    exposure = DeferredModule("ingressctl.sources.knative.route.exposure")
    reconcile = DeferredModule("ingressctl.sources.knative.route.reconcile")

_CHILDREN = (resources.KINGRESS, resources.CERTIFICATE, resources.SERVICE, resources.ENDPOINTS)
_TARGETS = (resources.CONFIGURATION, resources.REVISION)

ROUTE = Source(
    resource=resources.ROUTE,
    reconcile=reconcile.reconcile,
    permissions=(
        *permissions.allow_reconcile(resources.ROUTE, SERVING),
        *(permissions.allow_read(resource, SERVING) for resource in (*_CHILDREN, *_TARGETS)),
        *(permissions.allow_write(resource, SERVING) for resource in _CHILDREN),
        *(
            permissions.allow_write(resource, SERVING, verbs=("patch",))
            for resource in (resources.ROUTE, *_TARGETS)  # Knative's finalizer, and routing labels
        ),
    ),
    feature=SERVING,
    writes=Writes(policy=write_policy.MANAGED),
    restrictions=Restrictions(find_visibility=exposure.find_visibility),
    admission=Admission(check_visibility=visibility.check_object),
    commands=Commands(
        short_names=("rt",), columns=(Column("URL", build_status_cell("url")), "READY", "REASON")
    ),
)
