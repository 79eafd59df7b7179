apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: iris
  namespace: tutorial
  annotations:
    serving.kserve.io/enable-tag-routing: "true"
spec:
  predictor:
    canaryTrafficPercent: 10 # added: its share of the traffic
    containers:
      - name: kserve-container
        image: docker.io/library/python:3.14-slim
        command: [python3, /app/iris_server.py, "2"] # changed: the new model
        resources: {requests: {cpu: 50m, memory: 64Mi}}
        volumeMounts: [{name: code, mountPath: /app, readOnly: true}]
    volumes: [{name: code, configMap: {name: iris-code}}]
