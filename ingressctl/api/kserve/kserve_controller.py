"""The names by which KServe's own controller is recognized."""

LABELS = {"control-plane": "kserve-controller-manager"}
"""The labels of its Deployment."""
FINALIZER = "inferenceservice.finalizers"
"""The finalizer that it adds to every InferenceService. ingressctl never adds it."""
