"""Resolve kubectl-style resource names to kinds.

A name is a kind, a plural or a short name, optionally followed by ``.group``.
`DESCENDANT_RESOURCES` do not affect routing and are only read to explain why an object is not
ready.
"""

from collections import Counter
from collections.abc import Iterator, Mapping
from functools import cache

from ingressctl.api.refs import Ref
from ingressctl.core.kinds import (
    CONFIG_MAP,
    DEPLOYMENT,
    DESTINATION_RULE,
    GATEWAY,
    GATEWAY_CLASS,
    HPA,
    INGRESS,
    ISTIO_GATEWAY,
    NAMESPACE,
    POD,
    REPLICA_SET,
    SECRET,
    SERVICE,
    VIRTUAL_SERVICE,
    Resource,
)
from ingressctl.core.snapshot import Kind
from ingressctl.extensions.serving import resources as serving
from ingressctl.reconcile.resources.kinds import RESOURCES, SERVING_ONLY
from ingressctl.sources import registry

KNATIVE, INTERNAL = "serving.knative.dev", "networking.internal.knative.dev"

DESCENDANT_RESOURCES: tuple[Resource, ...] = (
    serving.POD,
    Resource("apps", "ReplicaSet", "replicasets", ("v1",)),
    serving.CONFIGURATION,
    serving.REVISION,
    serving.ROUTE,
    serving.POD_AUTOSCALER,
    serving.METRIC,
)
DETAIL_KINDS = frozenset((serving.POD_AUTOSCALER.identity, serving.METRIC.identity))
"""Descendants that only add detail to a description, so users need no permission for them."""
REFERRING_KINDS = (serving.ROUTE.identity, serving.DOMAIN_MAPPING.identity)
"""Serving's kinds that depend on objects which they do not own."""
SERVING_RESOURCES: tuple[Resource, ...] = (
    *(resource for resource in RESOURCES if resource.identity in SERVING_ONLY),
    serving.ENDPOINT_SLICE,
    serving.HPA,
    serving.POD,
)
"""The further resources that a simulation of Knative Serving reads from a cluster."""

ALL_RESOURCES: tuple[Resource, ...] = tuple(dict.fromkeys((*RESOURCES, *DESCENDANT_RESOURCES)))
BY_IDENTITY: Mapping[Kind, Resource] = {resource.identity: resource for resource in ALL_RESOURCES}

SHORT_NAMES: Mapping[str, tuple[Kind, ...]] = {
    "cm": (CONFIG_MAP,),
    "deploy": (DEPLOYMENT,),
    "ns": (NAMESPACE,),
    "po": (POD,),
    "rs": (REPLICA_SET,),
    "svc": (SERVICE,),
    "hpa": (HPA,),
    "ing": (INGRESS,),
    **{
        name: (kind,)
        for kind, source in registry.BY_KIND.items()
        for name in source.commands.short_names
    },
    "vs": (VIRTUAL_SERVICE,),
    "gw": (ISTIO_GATEWAY,),
    "dr": (DESTINATION_RULE,),
    "se": (("networking.istio.io", "ServiceEntry"),),
    "gtw": (GATEWAY,),
    "gc": (GATEWAY_CLASS,),
}
"""Short names as the APIs define them (`gw` is Istio's, `gtw` is Gateway API's)."""


def resolve(name: str) -> tuple[Resource, ...]:
    """Return the resources that a name refers to, most common first.

    Accepts ``vs``, ``VirtualService``, ``virtualservices`` and
    ``virtualservice.networking.istio.io``. Secrets have no name, so that no command prints them.
    """
    plain, _, group = name.lower().partition(".")
    return tuple(
        resource
        for resource in ALL_RESOURCES
        if plain in _list_aliases(resource)
        and group in ("", resource.group)
        and resource.identity != SECRET
    )


def format_plural(resource: Resource) -> str:
    """Return the qualified plural, such as ``httproutes.gateway.networking.k8s.io``."""
    return f"{resource.plural}.{resource.group}" if resource.group else resource.plural


def format_singular(resource: Resource | Ref) -> str:
    """Return the qualified singular, such as ``httproute.gateway.networking.k8s.io``."""
    kind = resource.kind.lower()
    return f"{kind}.{resource.group}" if resource.group else kind


def format_name(ref: Ref) -> str:
    """Return what `-o name` prints, such as ``httproute.gateway.networking.k8s.io/iris``."""
    return f"{format_singular(ref)}/{ref.name}"


def format_arguments(ref: Ref) -> str:
    """Return the arguments that select an object in a command, such as ``pod/iris -n team-a``."""
    return f"{format_name(ref)} -n {ref.namespace}" if ref.namespace else format_name(ref)


@cache
def _list_aliases(resource: Resource) -> frozenset[str]:
    short = (name for name, identities in SHORT_NAMES.items() if resource.identity in identities)
    return frozenset((resource.kind.lower(), resource.plural, *short))


def list_plurals() -> Iterator[str]:
    """Yield every plural, qualified with its group only if it is ambiguous."""
    count = Counter(resource.plural for resource in ALL_RESOURCES)
    return (
        resource.plural if count[resource.plural] == 1 else format_plural(resource)
        for resource in ALL_RESOURCES
    )
