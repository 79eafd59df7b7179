# A Knative Service that scales to zero. Try:
#   ingressctl preview -f examples/knative-service.yaml --against none -o summary
#   ingressctl up -f examples/knative-service.yaml --run 'hello=python examples/model_server.py'
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  name: hello
  namespace: demo
spec:
  template:
    metadata:
      annotations:
        autoscaling.knative.dev/max-scale: "3"
    spec:
      containerConcurrency: 4
      containers:
      - image: ghcr.io/knative/helloworld-go:latest
  traffic:
  - latestRevision: true
    percent: 100
    tag: current
