# A tag selects the predictor through this transformer, whose image runs tag_transformer.py.
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
    serving.kserve.io/enable-tag-routing: "true"
spec:
  transformer:
    containers:
      - name: kserve-container
        image: example.org/iris-transformer:1
        args: [--predictor_host=iris-incluster.demo]
        env: [{name: PROPAGATE_HEADERS, value: Knative-Serving-Tag}]
  predictor:
    model:
      modelFormat: {name: sklearn}
      storageUri: gs://models/iris/1
  canary:
    - trafficPercent: 0
      predictor:
        name: blue
        model:
          name: ""
          modelFormat: {name: sklearn}
          storageUri: gs://models/iris/2
