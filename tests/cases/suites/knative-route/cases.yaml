- name: kingress-of-a-split
  source: written for ingressctl
  shows: A public Route has a cluster-local and a public rule with the same split.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data: {example.org: ''}
    ---
    apiVersion: cases/v1
    kind: ResolvedTraffic
    metadata: {name: case}
    spec:
      targets:
        ? ''
        : - {revisionName: cart-1, percent: 80, configurationName: cart, protocol: http1}
          - {revisionName: cart-2, percent: 20, configurationName: cart, protocol: http1}
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata: {name: cart, namespace: shop, uid: u1}
  expected: |
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: Ingress
    metadata: {name: cart, namespace: shop}
    spec:
      httpOption: Enabled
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
- name: kingress-of-a-private-route
  source: written for ingressctl
  shows: A cluster-local Route has no public rule.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data: {example.org: ''}
    ---
    apiVersion: cases/v1
    kind: ResolvedTraffic
    metadata: {name: case}
    spec:
      targets:
        ? ''
        : - {revisionName: cart-1, percent: 80, configurationName: cart, protocol: http1}
          - {revisionName: cart-2, percent: 20, configurationName: cart, protocol: http1}
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata:
      name: cart
      namespace: shop
      uid: u1
      labels: {networking.knative.dev/visibility: cluster-local}
  expected: |
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: Ingress
    metadata: {name: cart, namespace: shop}
    spec:
      httpOption: Enabled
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
- name: kingress-omits-zero-percent
  source: written for ingressctl
  shows: A target without traffic is not a backend, and the annotation redirects HTTP.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data: {example.org: ''}
    ---
    apiVersion: cases/v1
    kind: ResolvedTraffic
    metadata: {name: case}
    spec:
      targets:
        ? ''
        : - {revisionName: cart-1, percent: 0, configurationName: cart, protocol: http1}
          - {revisionName: cart-2, percent: 100, configurationName: cart, protocol: http1}
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata:
      name: cart
      namespace: shop
      uid: u1
      annotations: {networking.knative.dev/http-protocol: redirected}
  expected: |
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: Ingress
    metadata: {name: cart, namespace: shop}
    spec:
      httpOption: Redirected
      rules:
      - hosts: [cart.shop, cart.shop.svc, cart.shop.svc.cluster.local]
        visibility: ClusterLocal
        http:
          paths:
          - splits:
            - serviceName: cart-2
              serviceNamespace: shop
              servicePort: 80
              percent: 100
              appendHeaders: {Knative-Serving-Namespace: shop, Knative-Serving-Revision: cart-2}
      - hosts: [cart.shop.example.org]
        visibility: ExternalIP
        http:
          paths:
          - splits:
            - serviceName: cart-2
              serviceNamespace: shop
              servicePort: 80
              percent: 100
              appendHeaders: {Knative-Serving-Namespace: shop, Knative-Serving-Revision: cart-2}
- name: kingress-unknown-http-protocol
  source: written for ingressctl
  shows: An unknown http-protocol annotation is an error.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-domain, namespace: knative-testing}
    data: {example.org: ''}
    ---
    apiVersion: cases/v1
    kind: ResolvedTraffic
    metadata: {name: case}
    spec:
      targets:
        ? ''
        : - {revisionName: cart-1, percent: 80, configurationName: cart, protocol: http1}
          - {revisionName: cart-2, percent: 20, configurationName: cart, protocol: http1}
    ---
    apiVersion: serving.knative.dev/v1
    kind: Route
    metadata:
      name: cart
      namespace: shop
      uid: u1
      annotations: {networking.knative.dev/http-protocol: sometimes}
  error:
    match: sometimes
