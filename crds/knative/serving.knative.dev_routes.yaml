apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: routes.serving.knative.dev
  labels:
    duck.knative.dev/addressable: 'true'
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    helm.sh/resource-policy: keep
    kustomize.toolkit.fluxcd.io/prune: disabled
spec:
  group: serving.knative.dev
  names:
    kind: Route
    listKind: RouteList
    plural: routes
    singular: route
    shortNames:
    - rt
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
    - name: URL
      type: string
      jsonPath: .status.url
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
              traffic:
                type: array
                items:
                  type: object
                  properties:
                    configurationName:
                      type: string
                    latestRevision:
                      type: boolean
                    percent:
                      type: integer
                      format: int64
                    revisionName:
                      type: string
                    tag:
                      type: string
                    url:
                      type: string
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
    subresources:
      status: {}
