"""Give a pod the in-cluster credentials of its ServiceAccount.

Only a pod that names an account gets them, so that other pods need no extra mount.
"""

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from e2e.bed import certificates
from e2e.pods import api

MOUNT_PATH = Path("/var/run/secrets/kubernetes.io/serviceaccount")
ENVIRONMENT = {
    "KUBERNETES_SERVICE_HOST": certificates.SERVICE_ADDRESS,
    "KUBERNETES_SERVICE_PORT": "443",
}
TOKEN_SECONDS = 24 * 3600


async def write(client: api.Client, pod: Mapping[str, Any], folder: Path) -> Path | None:
    """Write the credentials to `folder` and return it, or None if the pod has none."""
    account = pod["spec"].get("serviceAccountName")
    if not account or not pod["spec"].get("automountServiceAccountToken", True):
        return None
    namespace = pod["metadata"]["namespace"]
    token = await request_token(client, pod)
    root = await client.get(f"/api/v1/namespaces/{namespace}/configmaps/kube-root-ca.crt")
    folder.mkdir(exist_ok=True)
    (folder / "token").write_text(token)
    (folder / "ca.crt").write_text(root["data"]["ca.crt"])
    (folder / "namespace").write_text(namespace)
    return folder


async def request_token(client: api.Client, pod: Mapping[str, Any], audience: str = "") -> str:
    """Return a token of the pod's ServiceAccount, by default for the API server."""
    account = pod["spec"].get("serviceAccountName", "default")
    path = f"/api/v1/namespaces/{pod['metadata']['namespace']}/serviceaccounts/{account}/token"
    spec = {"expirationSeconds": TOKEN_SECONDS, "audiences": [audience] if audience else []}
    return str((await client.create(path, {"spec": spec}))["status"]["token"])
