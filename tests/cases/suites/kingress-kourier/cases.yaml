- name: public-split
  source: written for ingressctl
  shows: A public host is served on both listeners.
  input: |
    apiVersion: v1
    kind: Service
    metadata: {name: cart-1, namespace: shop}
    spec:
      ports:
      - {name: http, port: 80, targetPort: 8012}
    ---
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata:
      name: cart-1
      namespace: shop
      labels: {kubernetes.io/service-name: cart-1}
    addressType: IPv4
    endpoints:
    - addresses: [10.4.0.7]
      conditions: {ready: true}
    ports:
    - {name: http, port: 8012}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: cart-2, namespace: shop}
    spec:
      ports:
      - {name: http, port: 80, targetPort: 8012}
    ---
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata:
      name: cart-2
      namespace: shop
      labels: {kubernetes.io/service-name: cart-2}
    addressType: IPv4
    endpoints:
    - addresses: [10.4.0.8]
      conditions: {ready: true}
    ports:
    - {name: http, port: 8012}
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
            - {serviceName: cart-1, serviceNamespace: shop, servicePort: 80, percent: 80}
            - {serviceName: cart-2, serviceNamespace: shop, servicePort: 80, percent: 20}
  expected: |
    apiVersion: cases/v1
    kind: RouteTable
    metadata: {name: case}
    spec:
      clusters:
      - name: shop/cart-1
        type: STATIC
        connectTimeout: 5s
        http2: false
        endpoints:
        - {address: 10.4.0.7, port: 8012}
      - name: shop/cart-2
        type: STATIC
        connectTimeout: 5s
        http2: false
        endpoints:
        - {address: 10.4.0.8, port: 8012}
      sni:
        external: []
        local: []
      tables:
        external:
        - domains: [cart.shop.example.org]
          routes:
          - match: {prefix: /}
            clusters:
            - {name: shop/cart-1, weight: 80}
            - {name: shop/cart-2, weight: 20}
            timeout: 0s
            upgrades: [websocket]
        externalTLS: []
        local:
        - domains: [cart.shop.example.org]
          routes:
          - match: {prefix: /}
            clusters:
            - {name: shop/cart-1, weight: 80}
            - {name: shop/cart-2, weight: 20}
            timeout: 0s
            upgrades: [websocket]
        localTLS: []
- name: cluster-local-split
  source: written for ingressctl
  shows: A cluster-local host is absent from the public listener.
  input: |
    apiVersion: v1
    kind: Service
    metadata: {name: cart-1, namespace: shop}
    spec:
      ports:
      - {name: http, port: 80, targetPort: 8012}
    ---
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata:
      name: cart-1
      namespace: shop
      labels: {kubernetes.io/service-name: cart-1}
    addressType: IPv4
    endpoints:
    - addresses: [10.4.0.7]
      conditions: {ready: true}
    ports:
    - {name: http, port: 8012}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: cart-2, namespace: shop}
    spec:
      ports:
      - {name: http, port: 80, targetPort: 8012}
    ---
    apiVersion: discovery.k8s.io/v1
    kind: EndpointSlice
    metadata:
      name: cart-2
      namespace: shop
      labels: {kubernetes.io/service-name: cart-2}
    addressType: IPv4
    endpoints:
    - addresses: [10.4.0.8]
      conditions: {ready: true}
    ports:
    - {name: http, port: 8012}
    ---
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: Ingress
    metadata: {name: cart, namespace: shop, uid: u1}
    spec:
      rules:
      - hosts: [cart.shop.svc.cluster.local]
        visibility: ClusterLocal
        http:
          paths:
          - splits:
            - {serviceName: cart-1, serviceNamespace: shop, servicePort: 80, percent: 80}
            - {serviceName: cart-2, serviceNamespace: shop, servicePort: 80, percent: 20}
  expected: |
    apiVersion: cases/v1
    kind: RouteTable
    metadata: {name: case}
    spec:
      clusters:
      - name: shop/cart-1
        type: STATIC
        connectTimeout: 5s
        http2: false
        endpoints:
        - {address: 10.4.0.7, port: 8012}
      - name: shop/cart-2
        type: STATIC
        connectTimeout: 5s
        http2: false
        endpoints:
        - {address: 10.4.0.8, port: 8012}
      sni:
        external: []
        local: []
      tables:
        external: []
        externalTLS: []
        local:
        - domains: [cart.shop.svc.cluster.local]
          routes:
          - match: {prefix: /}
            clusters:
            - {name: shop/cart-1, weight: 80}
            - {name: shop/cart-2, weight: 20}
            timeout: 0s
            upgrades: [websocket]
        localTLS: []
