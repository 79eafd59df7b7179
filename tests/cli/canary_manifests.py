"""InferenceService manifests with canaries and rollout plans."""

BLUE = """\
  - trafficPercent: 20  # since Monday
    predictor:
      name: blue
      minReplicas: 1
      model: {name: "", modelFormat: *format, storageUri: "gs://iris/2"}
"""
STANDARD = f"""\
# The iris model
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
    minReplicas: 3
    model:
      modelFormat: &format {{ name: sklearn }}
      storageUri: 'gs://iris/1'
  canary:
{BLUE}\
  - trafficPercent: 10
    predictor:
      name: green
      model: {{name: "", modelFormat: *format, storageUri: "gs://iris/3"}}
"""
PLAN = "ingressctl.dev/rollout: |\n      canary: blue\n      steps: [{weight: 5}, {weight: 50}]"


def annotate(text, annotation):
    return text.replace("  annotations:\n", f"  annotations:\n    {annotation}\n")
