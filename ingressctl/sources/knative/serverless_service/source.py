"""The source declaration for ServerlessService."""

from typing import TYPE_CHECKING

from ingressctl.core.deferred import DeferredModule
from ingressctl.core.kinds import DESTINATION_RULE, Resource
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Commands, Source, Writes
from ingressctl.core.source.permissions import SERVING
from ingressctl.extensions.serving import resources

if TYPE_CHECKING:
    from ingressctl.sources.knative.serverless_service import reconcile
else:
    reconcile = DeferredModule("ingressctl.sources.knative.serverless_service.reconcile")

_ISTIO = f"{permissions.KINGRESS}:istio"
_DESTINATION_RULES = Resource(*DESTINATION_RULE, "destinationrules", ("v1beta1",))

SERVERLESS_SERVICE = Source(
    resource=resources.SERVERLESS_SERVICE,
    reconcile=reconcile.reconcile,
    permissions=(
        *(
            rule
            for rule in permissions.allow_reconcile(resources.SERVERLESS_SERVICE, _ISTIO)
            if not rule.resource.endswith("/status")
        ),
        permissions.allow_read(_DESTINATION_RULES, _ISTIO),
        permissions.allow_write(_DESTINATION_RULES, _ISTIO),
        *permissions.allow_reconcile(resources.SERVERLESS_SERVICE, SERVING),
        permissions.allow_read(resources.ENDPOINTS, SERVING),
        *(
            permissions.allow_write(child, SERVING, verbs=("create", "patch"))
            for child in (resources.SERVICE, resources.ENDPOINTS)
        ),
        # OpenShift requires this of whoever puts pod addresses into Endpoints.
        permissions.PolicyRule(
            "", "endpoints/restricted", ("create",), (permissions.WRITES, SERVING)
        ),
    ),
    feature=_ISTIO,
    writes=Writes(policy=write_policy.TRANSLATED, policy_by_part={"serving": write_policy.MANAGED}),
    commands=Commands(
        short_names=("sks",),
        columns=(
            Column("MODE", lambda obj: (obj.get("spec") or {}).get("mode")),
            Column("ACTIVATORS", lambda obj: (obj.get("spec") or {}).get("numActivators")),
            Column("SERVICENAME", build_status_cell("serviceName")),
            Column("PRIVATESERVICENAME", build_status_cell("privateServiceName")),
            "READY",
            "REASON",
        ),
    ),
)
