- name: proxy-public-split
  source: written for ingressctl
  shows: A public host gets an HTTPProxy of the public class, with a probe route first.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-contour, namespace: knative-testing}
    data:
      visibility: |
        ExternalIP:
          class: public
          service: edge/public
        ClusterLocal:
          class: local
          service: edge/local
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: cart-1, namespace: shop}
    spec:
      ports:
      - {name: http, port: 80, targetPort: 8012}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: cart-2, namespace: shop}
    spec:
      ports:
      - {name: http, port: 80, targetPort: 8012}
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
      httpOption: Enabled
  expected: |
    apiVersion: projectcontour.io/v1
    kind: HTTPProxy
    metadata:
      name: cart-public-cart.shop.example.org
      namespace: shop
      annotations: {projectcontour.io/ingress.class: public}
      labels: {contour.networking.knative.dev/domainHash: dc80b5e60db11bcb4481b269b7b3f7ff52601b5c, contour.networking.knative.dev/generation: '0',
        contour.networking.knative.dev/parent: cart, projectcontour.io/ingress.class: public}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: Ingress, name: cart, uid: u1, controller: true,
        blockOwnerDeletion: true}
    spec:
      virtualhost: {fqdn: cart.shop.example.org}
      routes:
      - conditions:
        - header: {name: K-Network-Hash, exact: override}
        requestHeadersPolicy:
          set:
          - {name: K-Network-Hash, value: 1dcd754676aa27bf4a60c2cca22e3b1ef47926069e4d444b0654c2db682be9ae}
        enableWebsockets: true
        permitInsecure: true
        retryPolicy:
          count: 2
          retryOn: [cancelled, connect-failure, refused-stream, resource-exhausted, retriable-status-codes,
            reset]
        timeoutPolicy: {idle: infinity, response: infinity}
        services:
        - {name: cart-1, port: 80, weight: 80}
        - {name: cart-2, port: 80, weight: 20}
      - enableWebsockets: true
        permitInsecure: true
        retryPolicy:
          count: 2
          retryOn: [cancelled, connect-failure, refused-stream, resource-exhausted, retriable-status-codes,
            reset]
        timeoutPolicy: {idle: infinity, response: infinity}
        services:
        - {name: cart-1, port: 80, weight: 80}
        - {name: cart-2, port: 80, weight: 20}
        requestHeadersPolicy: {}
- name: proxy-h2c-backend
  source: written for ingressctl
  shows: Only the backend whose port is named http2 uses h2c.
  input: |
    apiVersion: v1
    kind: ConfigMap
    metadata: {name: config-contour, namespace: knative-testing}
    data:
      visibility: |
        ExternalIP:
          class: public
          service: edge/public
        ClusterLocal:
          class: local
          service: edge/local
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: cart-1, namespace: shop}
    spec:
      ports:
      - {name: http, port: 80, targetPort: 8012}
    ---
    apiVersion: v1
    kind: Service
    metadata: {name: cart-2, namespace: shop}
    spec:
      ports:
      - {name: http2, port: 80, targetPort: 8012}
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
      httpOption: Enabled
  expected: |
    apiVersion: projectcontour.io/v1
    kind: HTTPProxy
    metadata:
      name: cart-public-cart.shop.example.org
      namespace: shop
      annotations: {projectcontour.io/ingress.class: public}
      labels: {contour.networking.knative.dev/domainHash: dc80b5e60db11bcb4481b269b7b3f7ff52601b5c, contour.networking.knative.dev/generation: '0',
        contour.networking.knative.dev/parent: cart, projectcontour.io/ingress.class: public}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: Ingress, name: cart, uid: u1, controller: true,
        blockOwnerDeletion: true}
    spec:
      virtualhost: {fqdn: cart.shop.example.org}
      routes:
      - conditions:
        - header: {name: K-Network-Hash, exact: override}
        requestHeadersPolicy:
          set:
          - {name: K-Network-Hash, value: 1dcd754676aa27bf4a60c2cca22e3b1ef47926069e4d444b0654c2db682be9ae}
        enableWebsockets: true
        permitInsecure: true
        retryPolicy:
          count: 2
          retryOn: [cancelled, connect-failure, refused-stream, resource-exhausted, retriable-status-codes,
            reset]
        timeoutPolicy: {idle: infinity, response: infinity}
        services:
        - {name: cart-1, port: 80, weight: 80}
        - {name: cart-2, port: 80, weight: 20, protocol: h2c}
      - enableWebsockets: true
        permitInsecure: true
        retryPolicy:
          count: 2
          retryOn: [cancelled, connect-failure, refused-stream, resource-exhausted, retriable-status-codes,
            reset]
        timeoutPolicy: {idle: infinity, response: infinity}
        services:
        - {name: cart-1, port: 80, weight: 80}
        - {name: cart-2, port: 80, weight: 20, protocol: h2c}
        requestHeadersPolicy: {}
