apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusterstoragecontainers.serving.kserve.io
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: serving.kserve.io
  names:
    kind: ClusterStorageContainer
    listKind: ClusterStorageContainerList
    plural: clusterstoragecontainers
    singular: clusterstoragecontainer
  scope: Cluster
  versions:
  - name: v1alpha1
    served: true
    storage: true
    additionalPrinterColumns:
    - name: Age
      type: date
      jsonPath: .metadata.creationTimestamp
    schema:
      openAPIV3Schema:
        description: A ClusterStorageContainer defines a container that downloads models.
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            description: The download container and the storage URIs that it handles.
            properties:
              container:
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
              supportedUriFormats:
                items:
                  description: A prefix or regular expression for the storage URIs that the container
                    supports.
                  properties:
                    prefix:
                      type: string
                    regex:
                      type: string
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              supportsMultiModelDownload:
                type: boolean
              workloadType:
                enum:
                - initContainer
                - localModelDownloadJob
                type: string
            required:
            - container
            - supportedUriFormats
            type: object
            x-kubernetes-preserve-unknown-fields: true
          disabled:
            type: boolean
        required:
        - spec
        type: object
        x-kubernetes-preserve-unknown-fields: true
