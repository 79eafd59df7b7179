"""The RBAC role of a user who inspects the services of one namespace."""

from typing import Any

TEAM = "team"
LOOKED_AT = {
    "": ["services", "pods"],
    "apps": ["deployments", "replicasets"],
    "serving.kserve.io": ["inferenceservices", "servingruntimes", "inferencegraphs"],
    "serving.knative.dev": ["services", "configurations", "revisions", "routes"],
    "networking.internal.knative.dev": ["ingresses"],
    "networking.istio.io": ["virtualservices", "gateways", "destinationrules", "serviceentries"],
    "gateway.networking.k8s.io": [
        "httproutes",
        "grpcroutes",
        "gateways",
        "listenersets",
        "referencegrants",
    ],
    "networking.k8s.io": ["ingresses"],
}


def role(name: str, *verbs: str) -> list[dict[str, Any]]:
    """A Role in the team's namespace, and its binding."""
    head = {"apiVersion": "rbac.authorization.k8s.io/v1", "metadata": {"name": name}}
    rules = [
        {"apiGroups": [group], "resources": kinds, "verbs": list(verbs)}
        for group, kinds in LOOKED_AT.items()
    ]
    subject = {"kind": "ServiceAccount", "name": name, "namespace": TEAM}
    ref = {"apiGroup": "rbac.authorization.k8s.io", "kind": "Role", "name": name}
    head["metadata"] = {"name": name, "namespace": TEAM}
    return [
        {**head, "kind": "Role", "rules": rules},
        {**head, "kind": "RoleBinding", "subjects": [subject], "roleRef": ref},
    ]
