"""The Standard-mode service of the guide to canaries, and a runtime for its model format."""

import yaml

from e2e import terminal
from e2e.addons.manifests import Object
from ingressctl.api.kserve.inferenceservices import MODE_ANNOTATION

PAGE = terminal.ROOT / "docs" / "guides" / "canaries.md"

RUNTIME: Object = yaml.safe_load("""
apiVersion: serving.kserve.io/v1alpha1
kind: ClusterServingRuntime
metadata: {name: plain}
spec:
  supportedModelFormats: [{name: sklearn, autoSelect: true}]
  containers:
    - name: kserve-container
      image: echo
      args: ["--model_name={{.Name}}", --http_port=8080]
      env:
        - name: VERSION
          valueFrom:
            fieldRef:
              fieldPath:
                metadata.annotations['internal.serving.kserve.io/storage-initializer-sourceuri']
""")
"""Its servers report their storageUri as their version."""


def read_spec() -> Object:
    """Return the guide's spec, which has a predictor and the canary `blue`."""
    return dict(yaml.safe_load(terminal.read_block("Standard mode", "yaml", PAGE))["spec"])


def build_service(spec: Object, name: str = "iris", mode: str = "Standard") -> Object:
    """Return an InferenceService without a namespace."""
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {"name": name, "annotations": {MODE_ANNOTATION: mode}},
        "spec": spec,
    }
