"""Ask the API server what a ServiceAccount may do. Nothing is stored in the cluster."""

import asyncio
from collections.abc import Sequence
from functools import partial
from typing import Any

from ingressctl.cluster.client.api_errors import FORBIDDEN, ApiStatusError
from ingressctl.cluster.client.connection import ClusterAccessError, KubeOptions
from ingressctl.cluster.client.rest import RestClient, TransportError
from ingressctl.cluster.tasks import map_all
from ingressctl.core.source.installation import Access

PATH = "/apis/authorization.k8s.io/v1/subjectaccessreviews"
MAX_CONCURRENT = 16


def find_denied(
    required: Sequence[Access],
    kube_options: KubeOptions,
    *,
    namespace: str,
    account: str,
    seconds: float | None,
) -> tuple[Access, ...]:
    """Return the requests that the account may not make. Raises ClusterAccessError."""
    subject = {
        "user": f"system:serviceaccount:{namespace}:{account}",
        "groups": [
            "system:authenticated",
            "system:serviceaccounts",
            f"system:serviceaccounts:{namespace}",
        ],
    }

    async def review_all() -> list[bool]:
        async with RestClient(kube_options, seconds=seconds or 0) as client:
            return await map_all(partial(_is_allowed, client, subject), required, MAX_CONCURRENT)

    try:
        reviewed = zip(required, asyncio.run(review_all()), strict=True)
        return tuple(access for access, is_allowed in reviewed if not is_allowed)
    except ApiStatusError as error:
        if error.status == FORBIDDEN:
            raise ClusterAccessError("no permission to create subjectaccessreviews") from None
        raise ClusterAccessError(f"the cluster returned {error.status}: {error.message}") from None
    except TransportError as error:
        raise ClusterAccessError(str(error)) from None


async def _is_allowed(client: RestClient, subject: dict[str, Any], access: Access) -> bool:
    resource, _, subresource = access.resource.partition("/")
    attributes = {**access._asdict(), "resource": resource, "subresource": subresource}
    review = {
        "apiVersion": "authorization.k8s.io/v1",
        "kind": "SubjectAccessReview",
        "spec": {**subject, "resourceAttributes": attributes},
    }
    response = await client.send("POST", PATH, body=review)
    return bool((response.get("status") or {}).get("allowed"))
