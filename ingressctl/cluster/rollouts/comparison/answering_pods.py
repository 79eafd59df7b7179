"""Find the pods that could answer a comparison in place of the version that it names.

A Deployment counts as updated while its old pods terminate, and a proxy with stale endpoints keeps
calling them. A response does not name its pod, and a sidecar offers no way to choose one. So the
only proof of who answers is that the Service has no pod of another template.
"""

from collections.abc import Mapping, Sequence

from ingressctl.api.formats.mappings import get_text, list_items
from ingressctl.api.refs import Raw, is_terminating, labels_of
from ingressctl.cluster.client.rest import RestClient

POLL_SECONDS = 3.0

_TEMPLATE_HASH = "pod-template-hash"


async def list_pods(client: RestClient, namespace: str, selector: Mapping[str, str]) -> list[Raw]:
    """Return the selected pods that may answer. Raises ApiStatusError or TransportError.

    They are read from the API server, because a cache can be as stale as a proxy.
    """
    if not selector:
        return []
    labels = ",".join(f"{key}={value}" for key, value in selector.items())
    found = await client.get(f"/api/v1/namespaces/{namespace}/pods", {"labelSelector": labels})
    return list(filter(may_answer, list_items(found, "items")))


def may_answer(pod: Raw) -> bool:
    """Return whether a pod may have a process, whether or not it is ready."""
    return get_text(pod, "status", "phase") not in ("Succeeded", "Failed")


def find_current_template(pods: Sequence[Raw]) -> str | None:
    """Return the template hash of an updated Deployment's pods, or None if all are terminating."""
    hashes = (_get_template(pod) for pod in pods if not is_terminating(pod))
    return max(hashes, key=bool, default=None)  # a pod without a hash belongs to no Deployment


def find_other_pod(pods: Sequence[Raw], template: str | None) -> str:
    """Return the name of a pod that has another template, or ""."""
    others = (pod for pod in pods if _get_template(pod) != template)
    return min((get_text(pod, "metadata", "name") for pod in others), default="")


def _get_template(pod: Raw) -> str:
    return labels_of(pod).get(_TEMPLATE_HASH, "")
