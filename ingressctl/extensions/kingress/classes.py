"""Select the ingress class of a Knative Service, Route or DomainMapping."""

from collections.abc import Collection

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import Raw, annotations_of
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader

ANNOTATIONS = (ingresses.CLASS_ANNOTATION, "networking.knative.dev/ingress-class")
"""Both spellings, in order of precedence."""

_DEFAULT = ingresses.expand_class("istio")


def find_configured(owner: Raw, reader: Reader) -> str:
    """Return the annotated class, else the one in config-network, else ""."""
    annotations = annotations_of(owner)
    annotated = next((annotations[key] for key in ANNOTATIONS if key in annotations), "")
    return annotated or knative_hosts.load_network_config(reader).ingress_class


def resolve(owner: Raw, kingress: Raw | None, reader: Reader) -> str:
    """Return the ingress class that an object's KIngress has or is about to get."""
    settings = reader.settings
    served = settings.ingress_classes if settings.replaces_serving else None
    current = ingresses.get_class(kingress or {})
    return find_configured(owner, reader) or select_default(current, served)


def select_default(current: str, served: Collection[str] | None) -> str:
    """Return the default ingress class.

    The current one is kept, so that enabling another one moves no traffic.
    """
    if current and (not served or current in served):
        return current
    return next(iter(served)) if served and len(served) == 1 else _DEFAULT


def get_claim_key(ingress_class: str, host: str) -> str:
    """Return the key under which KIngresses claim a host.

    The prefix also keeps an InferenceService from competing with its own KIngresses.
    """
    return f"{ingress_class.removesuffix(ingresses.CLASS_SUFFIX)}/{host.lower()}"
