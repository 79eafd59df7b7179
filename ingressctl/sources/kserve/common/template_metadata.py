"""Keep labels and annotations that affect only routes out of pod templates.

Workloads inherit their owner's metadata. Turning on tags would otherwise restart the model that
the user is about to debug. ingressctl's own annotations are never inherited; see `metadata`.
"""

import re
from collections.abc import Callable

from ingressctl.api import deployer_metadata
from ingressctl.api.formats.mappings import get_mapping
from ingressctl.api.knative.keys import LAST_APPLIED
from ingressctl.api.kserve.inferenceservices import (
    GATEWAYS_ANNOTATION,
    KNATIVE_VISIBILITY,
    KSERVE_VISIBILITY,
    TAG_ANNOTATION,
    TLS_ANNOTATION,
)
from ingressctl.api.refs import Raw, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.snapshot import Reader

_ROUTE_KEYS = frozenset({GATEWAYS_ANNOTATION, TAG_ANNOTATION, TLS_ANNOTATION, LAST_APPLIED})
"""KServe copies even kubectl's record of the last apply into the template of a graph's router."""
_ROUTE_LABELS = frozenset({KNATIVE_VISIBILITY, KSERVE_VISIBILITY})
_GATEWAY_KEY = re.compile(
    r"""
    ([\w-]+\.)*ingress\.kubernetes\.io/  # ingress-nginx, Traefik, and the controllers of clouds
    | kubernetes\.io/(ingress\.|tls-acme)
    | (acme\.)?cert-manager\.io/
    | (haproxy\.)?router\.openshift\.io/
    | (route\.openshift\.io|projectcontour\.io|konghq\.com|nginx\.org|haproxy\.org)/
    | networking\.knative\.dev/
    """,
    re.VERBOSE,
)
"""The prefixes of annotations that other controllers read from routes or Services, never pods."""


def keep_stored(workload: Raw, owner: Raw, reader: Reader) -> Raw:
    """Return a Deployment or Knative Service whose template changes only for the pods' sake."""
    stored = reader.get(ref_of(workload))
    workload = deployer_metadata.keep_template_metadata(workload, stored, owner)
    is_managed = "workloads" in reader.settings.write
    if is_managed and reader.is_enabled(Switch.KEEP_PODS_ON_ROUTE_EDITS):
        workload = _keep_route_keys(workload, stored, "annotations", is_route_annotation)
        workload = _keep_route_keys(workload, stored, "labels", _ROUTE_LABELS.__contains__)
    return workload


def is_route_annotation(key: str) -> bool:
    """Return whether an annotation has no effect on pods."""
    return key in _ROUTE_KEYS or bool(_GATEWAY_KEY.match(key))


def _keep_route_keys(
    workload: Raw, stored: Raw | None, field: str, is_route_key: Callable[[str], bool]
) -> Raw:
    """Keep the stored template's route-only labels or annotations, and add no new ones.

    Removing them from an existing template would restart its pods.
    """
    template = workload["spec"]["template"]
    desired = get_mapping(template, "metadata", field)
    current = get_mapping(stored, "spec", "template", "metadata", field)
    values = {key: text for key, text in desired.items() if not is_route_key(key)}
    values |= {key: text for key, text in current.items() if is_route_key(key)}
    if values == desired:
        return workload
    metadata = {**template["metadata"], field: values}
    if not values:
        del metadata[field]
    template = {**template, "metadata": metadata}
    return {**workload, "spec": {**workload["spec"], "template": template}}
