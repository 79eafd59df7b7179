apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: configurations.serving.knative.dev
  labels:
    duck.knative.dev/podspecable: 'true'
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: serving.knative.dev
  names:
    kind: Configuration
    listKind: ConfigurationList
    plural: configurations
    singular: configuration
    shortNames:
    - config
    - cfg
    categories:
    - all
    - knative
    - serving
  scope: Namespaced
  versions:
  - name: v1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: LatestCreated
      type: string
      jsonPath: .status.latestCreatedRevisionName
    - name: LatestReady
      type: string
      jsonPath: .status.latestReadyRevisionName
    - name: Ready
      type: string
      jsonPath: .status.conditions[?(@.type=='Ready')].status
    - name: Reason
      type: string
      jsonPath: .status.conditions[?(@.type=='Ready')].reason
    schema:
      openAPIV3Schema:
        type: object
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            type: object
            properties:
              template:
                type: object
                properties:
                  metadata:
                    type: object
                    properties:
                      name:
                        type: string
                      labels:
                        type: object
                        additionalProperties:
                          type: string
                      annotations:
                        type: object
                        additionalProperties:
                          type: string
                    x-kubernetes-preserve-unknown-fields: true
                  spec:
                    type: object
                    properties:
                      containerConcurrency:
                        type: integer
                        format: int64
                      containers:
                        type: array
                        items:
                          type: object
                          properties:
                            image:
                              type: string
                            env:
                              type: array
                              items:
                                type: object
                                properties:
                                  name:
                                    type: string
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - name
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                              - name
                            ports:
                              type: array
                              items:
                                type: object
                                properties:
                                  protocol:
                                    type: string
                                    default: TCP
                                x-kubernetes-preserve-unknown-fields: true
                            volumeMounts:
                              type: array
                              items:
                                type: object
                                properties:
                                  mountPath:
                                    type: string
                                x-kubernetes-preserve-unknown-fields: true
                                required:
                                - mountPath
                              x-kubernetes-list-type: map
                              x-kubernetes-list-map-keys:
                              - mountPath
                          x-kubernetes-preserve-unknown-fields: true
                      idleTimeoutSeconds:
                        type: integer
                        format: int64
                      imagePullSecrets:
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              type: string
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - name
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                        - name
                      responseStartTimeoutSeconds:
                        type: integer
                        format: int64
                      timeoutSeconds:
                        type: integer
                        format: int64
                      volumes:
                        type: array
                        items:
                          type: object
                          properties:
                            name:
                              type: string
                          x-kubernetes-preserve-unknown-fields: true
                          required:
                          - name
                        x-kubernetes-list-type: map
                        x-kubernetes-list-map-keys:
                        - name
                    x-kubernetes-preserve-unknown-fields: true
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
    subresources:
      status: {}
