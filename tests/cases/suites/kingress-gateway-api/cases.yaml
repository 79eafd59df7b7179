- name: httproute-public-split
  source: written for ingressctl
  shows: Each split becomes a weighted backend that sets its own headers.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-gateway, namespace: knative-testing}
    data:
      external-gateways: |
        - class: edge
          gateway: edge/public
      local-gateways: |
        - class: edge
          gateway: edge/local
    ---
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: Ingress
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      rules:
      - hosts: [cart.shop.example.org]
        visibility: ExternalIP
        http:
          paths:
          - splits:
            - serviceName: cart-1
              serviceNamespace: shop
              servicePort: 80
              percent: 80
              appendHeaders: {Knative-Serving-Namespace: shop, Knative-Serving-Revision: cart-1}
            - serviceName: cart-2
              serviceNamespace: shop
              servicePort: 80
              percent: 20
              appendHeaders: {Knative-Serving-Namespace: shop, Knative-Serving-Revision: cart-2}
  expected: |
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata:
      name: cart.shop.example.org
      namespace: shop
      labels: {networking.internal.knative.dev/ingress: cart, networking.knative.dev/visibility: ''}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: Ingress, name: cart, uid: u1, controller: true,
        blockOwnerDeletion: true}
    spec:
      hostnames: [cart.shop.example.org]
      parentRefs:
      - {group: gateway.networking.k8s.io, kind: Gateway, name: public, namespace: edge}
      rules:
      - matches:
        - path: {type: PathPrefix, value: /}
        backendRefs:
        - group: ''
          kind: Service
          name: cart-1
          port: 80
          weight: 80
          filters:
          - type: RequestHeaderModifier
            requestHeaderModifier:
              set:
              - {name: Knative-Serving-Namespace, value: shop}
              - {name: Knative-Serving-Revision, value: cart-1}
        - group: ''
          kind: Service
          name: cart-2
          port: 80
          weight: 20
          filters:
          - type: RequestHeaderModifier
            requestHeaderModifier:
              set:
              - {name: Knative-Serving-Namespace, value: shop}
              - {name: Knative-Serving-Revision, value: cart-2}
- name: httproute-cluster-local-match
  source: written for ingressctl
  shows: A cluster-local rule binds to the local Gateway and keeps its path and header match.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-gateway, namespace: knative-testing}
    data:
      external-gateways: |
        - class: edge
          gateway: edge/public
      local-gateways: |
        - class: edge
          gateway: edge/local
    ---
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: Ingress
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      rules:
      - hosts: [cart.shop, cart.shop.svc, cart.shop.svc.cluster.local]
        visibility: ClusterLocal
        http:
          paths:
          - splits:
            - serviceName: cart-1
              serviceNamespace: shop
              servicePort: 80
              percent: 80
              appendHeaders: {Knative-Serving-Namespace: shop, Knative-Serving-Revision: cart-1}
            - serviceName: cart-2
              serviceNamespace: shop
              servicePort: 80
              percent: 20
              appendHeaders: {Knative-Serving-Namespace: shop, Knative-Serving-Revision: cart-2}
            path: /v2
            headers:
              Plan: {exact: gold}
  expected: |
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata:
      name: cart.shop.svc.cluster.local
      namespace: shop
      labels: {networking.internal.knative.dev/ingress: cart, networking.knative.dev/visibility: cluster-local}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: Ingress, name: cart, uid: u1, controller: true,
        blockOwnerDeletion: true}
    spec:
      hostnames: [cart.shop, cart.shop.svc, cart.shop.svc.cluster.local]
      parentRefs:
      - {group: gateway.networking.k8s.io, kind: Gateway, name: local, namespace: edge}
      rules:
      - matches:
        - path: {type: PathPrefix, value: /v2}
          headers:
          - {type: Exact, name: Plan, value: gold}
        backendRefs:
        - group: ''
          kind: Service
          name: cart-1
          port: 80
          weight: 80
          filters:
          - type: RequestHeaderModifier
            requestHeaderModifier:
              set:
              - {name: Knative-Serving-Namespace, value: shop}
              - {name: Knative-Serving-Revision, value: cart-1}
        - group: ''
          kind: Service
          name: cart-2
          port: 80
          weight: 20
          filters:
          - type: RequestHeaderModifier
            requestHeaderModifier:
              set:
              - {name: Knative-Serving-Namespace, value: shop}
              - {name: Knative-Serving-Revision, value: cart-2}
