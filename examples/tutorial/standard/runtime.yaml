apiVersion: serving.kserve.io/v1alpha1
kind: ServingRuntime
metadata:
  name: iris
  namespace: tutorial
spec:
  supportedModelFormats: [{name: iris, autoSelect: true}]
  containers:
    - name: kserve-container
      image: docker.io/library/python:3.14-slim
      command: [python3, /app/iris_server.py]
      env: [{name: LISTEN_ADDRESS, value: 0.0.0.0}, {name: PORT, value: "8080"}]
      resources: {requests: {cpu: 50m, memory: 64Mi}}
      lifecycle: {preStop: {sleep: {seconds: 5}}} # until the gateway has stopped routing to the pod
      volumeMounts: [{name: code, mountPath: /app, readOnly: true}]
  volumes: [{name: code, configMap: {name: iris-code}}]
