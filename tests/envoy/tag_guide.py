"""A service with tags, before and after its canary, in both modes."""

from pathlib import Path

from ingressctl.core.settings import Settings

GUIDE = Path(__file__).parents[2] / "docs/guides/tag-routing.md"
FIRST = """\
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
    serving.kserve.io/enable-tag-routing: "true"
spec:
  predictor:
    model:
      modelFormat: {name: sklearn}
      storageUri: gs://models/iris/1
"""
BLUE = """\
  canary:
    - trafficPercent: 0
      predictor:
        name: blue
        model:
          modelFormat: {name: sklearn}
          storageUri: gs://models/iris/2
"""
SECOND = """\
  predictor:
    canaryTrafficPercent: 0
    model:
      modelFormat: {name: sklearn}
      storageUri: gs://models/iris/2
"""
KNATIVE = FIRST.replace("Mode: Standard", "Mode: Knative")
CANARY = KNATIVE[: KNATIVE.index("  predictor:")] + SECOND
SERVING = Settings(provider="envoy", write=frozenset({"routes", "serving"}))
