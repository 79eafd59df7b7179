"""Build the EndpointSlices of a revision."""


def build_slice(family, *endpoints):
    labels = {"kubernetes.io/service-name": "activator-service"}
    return {
        "apiVersion": "discovery.k8s.io/v1",
        "kind": "EndpointSlice",
        "metadata": {"name": family.lower(), "namespace": "knative-serving", "labels": labels},
        "addressType": family,
        "endpoints": [
            {"addresses": [address], "targetRef": {"name": pod}, "conditions": state}
            for pod, address, state in endpoints
        ],
    }
