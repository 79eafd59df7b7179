apiVersion: serving.kserve.io/v1alpha1
kind: InferenceGraph
metadata:
  name: animals
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  nodes:
    root:
      routerType: Sequence
      steps:
        - serviceName: cat-or-dog
          dependency: Hard
        - nodeName: breeds
          data: $response
    breeds:
      routerType: Switch
      steps:
        - condition: '[@this].#(predictions.0=="dog")'
          serviceName: dogs
          timeout: 2s
          fallback:
            serviceName: cats
        - serviceName: cats
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: cat-or-dog
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  predictor:
    containers:
      - name: kserve-container
        image: registry.example.com/cat-or-dog:1
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: dogs
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  predictor:
    containers:
      - name: kserve-container
        image: registry.example.com/dogs:1
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  name: cats
  namespace: demo
  annotations:
    serving.kserve.io/deploymentMode: Standard
spec:
  predictor:
    containers:
      - name: kserve-container
        image: registry.example.com/cats:1
