apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: inferencegraphs.serving.kserve.io
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: serving.kserve.io
  names:
    kind: InferenceGraph
    listKind: InferenceGraphList
    plural: inferencegraphs
    singular: inferencegraph
    shortNames:
    - ig
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: URL
      type: string
      jsonPath: .status.url
    - name: Ready
      type: string
      jsonPath: .status.conditions[?(@.type=='Ready')].status
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema:
      openAPIV3Schema:
        description: An InferenceGraph routes each request through a graph of inference services.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: The graph's nodes and the settings of its router pods.
            properties:
              nodes:
                type: object
                additionalProperties:
                  description: A group of steps and the router type that runs them.
                  properties:
                    routerType:
                      enum:
                      - Sequence
                      - Splitter
                      - Ensemble
                      - Switch
                      type: string
                    steps:
                      items:
                        description: A step of a node. It must specify exactly one target.
                        properties:
                          name:
                            type: string
                          nodeName:
                            type: string
                          serviceName:
                            type: string
                          serviceUrl:
                            type: string
                          data:
                            type: string
                          mapPredictionsToInstances:
                            type: boolean
                          weight:
                            type: integer
                          condition:
                            type: string
                          dependency:
                            enum:
                            - Soft
                            - Hard
                            type: string
                          graphName:
                            type: string
                          path:
                            type: string
                          appProtocol:
                            type: string
                          timeout:
                            type: string
                          retries:
                            description: The retry policy for a step. This is an ingressctl extension.
                            properties:
                              attempts:
                                type: integer
                              backoff:
                                type: string
                              statuses:
                                items:
                                  type: integer
                                type: array
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          fallback:
                            description: The target to call when a step fails after all retries. An ingressctl
                              extension.
                            properties:
                              nodeName:
                                type: string
                              serviceName:
                                type: string
                              serviceUrl:
                                type: string
                              graphName:
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          concurrency:
                            type: integer
                          requestHeaders:
                            items:
                              type: string
                            type: array
                          responseHeaders:
                            items:
                              type: string
                            type: array
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                  required:
                  - routerType
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
              resources:
                description: Requests and limits of the router.
                properties:
                  requests:
                    type: object
                    additionalProperties:
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                  limits:
                    type: object
                    additionalProperties:
                      pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                      x-kubernetes-int-or-string: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              affinity:
                type: object
                x-kubernetes-preserve-unknown-fields: true
              timeout:
                type: integer
              routerTimeouts:
                description: Timeouts of the router's HTTP server and client, in seconds.
                properties:
                  serverRead:
                    type: integer
                  serverWrite:
                    type: integer
                  serverIdle:
                    type: integer
                  serviceClient:
                    type: integer
                type: object
                x-kubernetes-preserve-unknown-fields: true
              minReplicas:
                type: integer
              maxReplicas:
                type: integer
              scaleTarget:
                type: integer
              scaleMetric:
                enum:
                - cpu
                - memory
                - concurrency
                - rps
                type: string
              tolerations:
                items:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              nodeSelector:
                type: object
                additionalProperties:
                  type: string
              nodeName:
                type: string
              serviceAccountName:
                type: string
              requestHeaders:
                items:
                  type: string
                type: array
              responseHeaders:
                items:
                  type: string
                type: array
              maxRequestBytes:
                type: integer
            required:
            - nodes
            type: object
            x-kubernetes-preserve-unknown-fields: true
          status:
            description: The observed state of the InferenceGraph.
            properties:
              deploymentMode:
                type: string
            type: object
            x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        type: object
        x-kubernetes-preserve-unknown-fields: true
    subresources:
      status: {}
