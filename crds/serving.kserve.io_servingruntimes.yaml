apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: servingruntimes.serving.kserve.io
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: serving.kserve.io
  names:
    kind: ServingRuntime
    listKind: ServingRuntimeList
    plural: servingruntimes
    singular: servingruntime
  scope: Namespaced
  versions:
  - name: v1alpha1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Disabled
      type: boolean
      jsonPath: .spec.disabled
    - name: ModelType
      type: string
      jsonPath: .spec.supportedModelFormats[*].name
    - name: Containers
      type: string
      jsonPath: .spec.containers[*].name
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema:
      openAPIV3Schema:
        description: A template for the pods that serve models of particular formats.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: The runtime's supported formats and pod template.
            properties:
              containers:
                items:
                  description: A container. The name and resources are optional.
                  properties:
                    name:
                      type: string
                    image:
                      type: string
                    args:
                      items:
                        type: string
                      type: array
                    command:
                      items:
                        type: string
                      type: array
                    env:
                      items:
                        description: An environment variable.
                        properties:
                          name:
                            type: string
                          value:
                            type: string
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    ports:
                      items:
                        description: A container port. Its name determines whether it is treated as gRPC.
                        properties:
                          name:
                            type: string
                          containerPort:
                            type: integer
                          protocol:
                            type: string
                            default: TCP
                        required:
                        - containerPort
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    resources:
                      description: Requests and limits. Quantities may be written as numbers.
                      properties:
                        requests:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        limits:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              initContainers:
                items:
                  description: A container. The name and resources are optional.
                  properties:
                    name:
                      type: string
                    image:
                      type: string
                    args:
                      items:
                        type: string
                      type: array
                    command:
                      items:
                        type: string
                      type: array
                    env:
                      items:
                        description: An environment variable.
                        properties:
                          name:
                            type: string
                          value:
                            type: string
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    ports:
                      items:
                        description: A container port. Its name determines whether it is treated as gRPC.
                        properties:
                          name:
                            type: string
                          containerPort:
                            type: integer
                          protocol:
                            type: string
                            default: TCP
                        required:
                        - containerPort
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      type: array
                    resources:
                      description: Requests and limits. Quantities may be written as numbers.
                      properties:
                        requests:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        limits:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              automountServiceAccountToken:
                type: boolean
              supportedModelFormats:
                items:
                  description: A model format that the runtime can serve.
                  properties:
                    name:
                      type: string
                    version:
                      type: string
                    autoSelect:
                      type: boolean
                    priority:
                      minimum: 1
                      type: integer
                  required:
                  - name
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              multiModel:
                type: boolean
              disabled:
                type: boolean
              protocolVersions:
                items:
                  type: string
                type: array
              workerSpec:
                description: The workers of a multi-node predictor.
                properties:
                  containers:
                    items:
                      description: A container. The name and resources are optional.
                      properties:
                        name:
                          type: string
                        image:
                          type: string
                        args:
                          items:
                            type: string
                          type: array
                        command:
                          items:
                            type: string
                          type: array
                        env:
                          items:
                            description: An environment variable.
                            properties:
                              name:
                                type: string
                              value:
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        ports:
                          items:
                            description: A container port. Its name determines whether it is treated as
                              gRPC.
                            properties:
                              name:
                                type: string
                              containerPort:
                                type: integer
                              protocol:
                                type: string
                                default: TCP
                            required:
                            - containerPort
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        resources:
                          description: Requests and limits. Quantities may be written as numbers.
                          properties:
                            requests:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            limits:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  initContainers:
                    items:
                      description: A container. The name and resources are optional.
                      properties:
                        name:
                          type: string
                        image:
                          type: string
                        args:
                          items:
                            type: string
                          type: array
                        command:
                          items:
                            type: string
                          type: array
                        env:
                          items:
                            description: An environment variable.
                            properties:
                              name:
                                type: string
                              value:
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        ports:
                          items:
                            description: A container port. Its name determines whether it is treated as
                              gRPC.
                            properties:
                              name:
                                type: string
                              containerPort:
                                type: integer
                              protocol:
                                type: string
                                default: TCP
                            required:
                            - containerPort
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        resources:
                          description: Requests and limits. Quantities may be written as numbers.
                          properties:
                            requests:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            limits:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  automountServiceAccountToken:
                    type: boolean
                  pipelineParallelSize:
                    type: integer
                  tensorParallelSize:
                    type: integer
                type: object
                x-kubernetes-preserve-unknown-fields: true
              labels:
                type: object
                additionalProperties:
                  type: string
              annotations:
                type: object
                additionalProperties:
                  type: string
            type: object
            x-kubernetes-preserve-unknown-fields: true
        required:
        - spec
        type: object
        x-kubernetes-preserve-unknown-fields: true
