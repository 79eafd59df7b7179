"""The source declarations for DomainMappings and their ClusterDomainClaims."""

from typing import TYPE_CHECKING

from ingressctl.core.deferred import DeferredModule
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column, build_status_cell
from ingressctl.core.source.interface import Commands, Restrictions, Source, Writes
from ingressctl.core.source.permissions import SERVING
from ingressctl.extensions.serving import resources

if TYPE_CHECKING:
    from ingressctl.sources.knative.domain_mapping import claims, kingress, reconcile
else:
    claims = DeferredModule("ingressctl.sources.knative.domain_mapping.claims")
    kingress = DeferredModule("ingressctl.sources.knative.domain_mapping.kingress")
    reconcile = DeferredModule("ingressctl.sources.knative.domain_mapping.reconcile")

_CHILDREN = (resources.KINGRESS, resources.CERTIFICATE)
_TARGETS = (resources.KSERVICE, resources.ROUTE, resources.SERVICE)

DOMAIN_MAPPING = Source(
    resource=resources.DOMAIN_MAPPING,
    reconcile=reconcile.reconcile,
    permissions=(
        *permissions.allow_reconcile(resources.DOMAIN_MAPPING, SERVING),
        permissions.allow_write(resources.DOMAIN_MAPPING, SERVING, verbs=("patch",)),
        *(permissions.allow_read(resource, SERVING) for resource in (*_CHILDREN, *_TARGETS)),
        *(permissions.allow_write(resource, SERVING) for resource in _CHILDREN),
    ),
    feature=SERVING,
    writes=Writes(policy=write_policy.MANAGED),
    restrictions=Restrictions(find_visibility=kingress.find_visibility),
    commands=Commands(
        short_names=("dm",), columns=(Column("URL", build_status_cell("url")), "READY", "REASON")
    ),
)

DOMAIN_CLAIM = Source(
    resource=resources.DOMAIN_CLAIM,
    reconcile=claims.reconcile,
    permissions=(
        permissions.allow_read(resources.DOMAIN_CLAIM, SERVING),
        permissions.allow_write(resources.DOMAIN_CLAIM, SERVING),
    ),
    feature=SERVING,
    writes=Writes(policy=write_policy.MANAGED),
    commands=Commands(columns=()),
)
