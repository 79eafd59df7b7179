apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: inferenceservices.serving.kserve.io
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: serving.kserve.io
  names:
    kind: InferenceService
    listKind: InferenceServiceList
    plural: inferenceservices
    singular: inferenceservice
    shortNames:
    - isvc
  scope: Namespaced
  versions:
  - name: v1beta1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: URL
      type: string
      jsonPath: .status.url
    - name: Ready
      type: string
      jsonPath: .status.conditions[?(@.type=='Ready')].status
    - name: Prev
      type: integer
      jsonPath: .status.components.predictor.traffic[?(@.tag=='prev')].percent
    - name: Latest
      type: integer
      jsonPath: .status.components.predictor.traffic[?(@.latestRevision==true)].percent
    - name: PrevRolledoutRevision
      type: string
      jsonPath: .status.components.predictor.traffic[?(@.tag=='prev')].revisionName
    - name: LatestReadyRevision
      type: string
      jsonPath: .status.components.predictor.traffic[?(@.latestRevision==true)].revisionName
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema:
      openAPIV3Schema:
        description: An InferenceService deploys a model and routes traffic to it.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: The components of a service.
            properties:
              predictor:
                description: The model server. It must specify exactly one implementation.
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
                  autoScaling:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  containerConcurrency:
                    type: integer
                  timeout:
                    type: integer
                  canaryTrafficPercent:
                    type: integer
                  labels:
                    type: object
                    additionalProperties:
                      type: string
                  annotations:
                    type: object
                    additionalProperties:
                      type: string
                  logger:
                    description: Request and response logging settings.
                    properties:
                      mode:
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  batcher:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  deploymentStrategy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  storageUris:
                    items:
                      description: A model location and the path at which it is mounted.
                      properties:
                        uri:
                          type: string
                        mountPath:
                          type: string
                          default: /mnt/models
                      required:
                      - uri
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  name:
                    type: string
                  sklearn:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  tensorflow:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  xgboost:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  pytorch:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  triton:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  onnx:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  huggingface:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  pmml:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  lightgbm:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  paddle:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  model:
                    description: A model of any format, and optionally the runtime that serves it.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      modelFormat:
                        description: Name and version of a model's format.
                        properties:
                          name:
                            type: string
                          version:
                            type: string
                        required:
                        - name
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtime:
                        type: string
                    required:
                    - modelFormat
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                type: object
                x-kubernetes-preserve-unknown-fields: true
              transformer:
                description: Pre- and post-processing in its own pods.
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
                  autoScaling:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  containerConcurrency:
                    type: integer
                  timeout:
                    type: integer
                  canaryTrafficPercent:
                    type: integer
                  labels:
                    type: object
                    additionalProperties:
                      type: string
                  annotations:
                    type: object
                    additionalProperties:
                      type: string
                  logger:
                    description: Request and response logging settings.
                    properties:
                      mode:
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  batcher:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  deploymentStrategy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  storageUris:
                    items:
                      description: A model location and the path at which it is mounted.
                      properties:
                        uri:
                          type: string
                        mountPath:
                          type: string
                          default: /mnt/models
                      required:
                      - uri
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                type: object
                x-kubernetes-preserve-unknown-fields: true
              explainer:
                description: The model explainer, given as `art` or as custom containers.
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
                  autoScaling:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  containerConcurrency:
                    type: integer
                  timeout:
                    type: integer
                  canaryTrafficPercent:
                    type: integer
                  labels:
                    type: object
                    additionalProperties:
                      type: string
                  annotations:
                    type: object
                    additionalProperties:
                      type: string
                  logger:
                    description: Request and response logging settings.
                    properties:
                      mode:
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  batcher:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  deploymentStrategy:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  storageUris:
                    items:
                      description: A model location and the path at which it is mounted.
                      properties:
                        uri:
                          type: string
                        mountPath:
                          type: string
                          default: /mnt/models
                      required:
                      - uri
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  art:
                    description: A model and container settings for a specific framework, such as `sklearn`.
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
                      storageUri:
                        type: string
                      storage:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      runtimeVersion:
                        type: string
                      protocolVersion:
                        type: string
                      confidential:
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              canary:
                items:
                  description: A canary of the predictor in Standard mode.
                  properties:
                    trafficPercent:
                      maximum: 100
                      minimum: 0
                      type: integer
                    predictor:
                      description: The model server. It must specify exactly one implementation.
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
                                  description: A container port. Its name determines whether it is treated
                                    as gRPC.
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
                                  description: A container port. Its name determines whether it is treated
                                    as gRPC.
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
                        autoScaling:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        containerConcurrency:
                          type: integer
                        timeout:
                          type: integer
                        canaryTrafficPercent:
                          type: integer
                        labels:
                          type: object
                          additionalProperties:
                            type: string
                        annotations:
                          type: object
                          additionalProperties:
                            type: string
                        logger:
                          description: Request and response logging settings.
                          properties:
                            mode:
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        batcher:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        deploymentStrategy:
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        storageUris:
                          items:
                            description: A model location and the path at which it is mounted.
                            properties:
                              uri:
                                type: string
                              mountPath:
                                type: string
                                default: /mnt/models
                            required:
                            - uri
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        name:
                          type: string
                        sklearn:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        tensorflow:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        xgboost:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        pytorch:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        triton:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        onnx:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        huggingface:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        pmml:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        lightgbm:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        paddle:
                          description: A model and container settings for a specific framework, such as
                            `sklearn`.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        model:
                          description: A model of any format, and optionally the runtime that serves it.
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
                                description: A container port. Its name determines whether it is treated
                                  as gRPC.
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
                            storageUri:
                              type: string
                            storage:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtimeVersion:
                              type: string
                            protocolVersion:
                              type: string
                            confidential:
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            modelFormat:
                              description: Name and version of a model's format.
                              properties:
                                name:
                                  type: string
                                version:
                                  type: string
                              required:
                              - name
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            runtime:
                              type: string
                          required:
                          - modelFormat
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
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
                                      description: A container port. Its name determines whether it is
                                        treated as gRPC.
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
                                      description: A container port. Its name determines whether it is
                                        treated as gRPC.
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                  required:
                  - trafficPercent
                  - predictor
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              tracing:
                description: OpenTelemetry settings for the model servers.
                properties:
                  exporter:
                    type: string
                  exporterEndpoint:
                    type: string
                  sampler:
                    type: string
                  samplerArg:
                    type: string
                type: object
                x-kubernetes-preserve-unknown-fields: true
              suspend:
                type: boolean
            required:
            - predictor
            type: object
            x-kubernetes-preserve-unknown-fields: true
          status:
            description: The observed state of the InferenceService.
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
