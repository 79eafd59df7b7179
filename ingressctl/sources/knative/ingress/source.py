"""The source declaration for KIngress."""

from typing import TYPE_CHECKING

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Raw
from ingressctl.core.deferred import DeferredModule
from ingressctl.core.drift import managed_fields
from ingressctl.core.kinds import SECRET, Resource
from ingressctl.core.source import permissions, write_policy
from ingressctl.core.source.columns import Column
from ingressctl.core.source.interface import (
    Checks,
    Commands,
    Hosts,
    Inputs,
    Restrictions,
    Source,
    Writes,
)
from ingressctl.core.source.permissions import KINGRESS
from ingressctl.core.store import withheld_secrets
from ingressctl.extensions.serving import resources
from ingressctl.sources.knative.ingress import checks

if TYPE_CHECKING:
    from ingressctl.sources.knative.common import access
    from ingressctl.sources.knative.ingress import hosts, model_host, reconcile, visibility
else:
    access = DeferredModule("ingressctl.sources.knative.common.access")
    hosts = DeferredModule("ingressctl.sources.knative.ingress.hosts")
    model_host = DeferredModule("ingressctl.sources.knative.ingress.model_host")
    reconcile = DeferredModule("ingressctl.sources.knative.ingress.reconcile")
    visibility = DeferredModule("ingressctl.sources.knative.ingress.visibility")

_SECRETS = Resource(*SECRET, "secrets", ("v1",))
_CERTIFICATE_KEYS = frozenset({"tls.crt", "ca.crt"})


def _format_class(obj: Raw) -> str:
    return ingresses.get_class(obj).removesuffix(ingresses.CLASS_SUFFIX)


def _format_hosts(obj: Raw) -> str:
    """Return the public hosts, or else the last cluster-local one of each rule, its full name."""
    rules = ingresses.parse_rules(obj)
    public = [host for rule in rules if not rule.is_local for host in rule.hosts]
    return ",".join(dict.fromkeys(public or (host for rule in rules for host in rule.hosts[-1:])))


def _trim_secret(obj: Raw) -> Raw:
    """Reduce a Secret for the cache, and set its data aside unless it holds a certificate.

    The cache keeps a Secret's data only while something uses it.
    """
    if _CERTIFICATE_KEYS.isdisjoint(obj.get("data") or ()):
        return withheld_secrets.set_data_aside(obj)
    return managed_fields.compact(obj)


INGRESS = Source(
    resource=resources.KINGRESS,
    reconcile=reconcile.reconcile,
    permissions=(
        *permissions.allow_reconcile(resources.KINGRESS, KINGRESS),
        permissions.allow_write(resources.KINGRESS, KINGRESS, verbs=("patch",)),  # finalizers
        permissions.allow_read(_SECRETS, KINGRESS),
        permissions.allow_read(resources.ENDPOINT_SLICE, KINGRESS),
    ),
    feature=KINGRESS,
    inputs=Inputs(cache_transforms={SECRET: _trim_secret}),
    writes=Writes(policy=write_policy.TRANSLATED),
    hosts=Hosts(
        list_claims=hosts.list_claims,
        join_model_host=model_host.join,
        list_served=hosts.list_served_hosts,
    ),
    restrictions=Restrictions(
        find_visibility=visibility.find_visibility,
        own_route_kinds=(ingresses.KIND,),  # Contour's probe hosts lead to the same backends
        find_protection=access.find_protection,
    ),
    checks=Checks(of_simulation=(checks.check_classes,), of_manifest=checks.check_fields),
    commands=Commands(
        short_names=("kingress", "king"),
        columns=(
            "READY",
            "REASON",
            Column("CLASS", _format_class, wide=True),
            Column("HOSTS", _format_hosts, wide=True),
        ),
    ),
)
