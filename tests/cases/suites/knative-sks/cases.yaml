- name: public-service-for-http1
  source: written for ingressctl
  shows: The public Service has no selector and targets the queue-proxy.
  input: |
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: ServerlessService
    metadata: {name: cart-1, namespace: shop, uid: u1}
    spec:
      mode: Serve
      protocolType: http1
      objectRef: {apiVersion: apps/v1, kind: Deployment, name: cart-1-deployment}
  expected: |
    apiVersion: v1
    kind: Service
    metadata:
      name: cart-1
      namespace: shop
      labels: {networking.internal.knative.dev/serverlessservice: cart-1, networking.internal.knative.dev/serviceType: Public}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: ServerlessService, name: cart-1, uid: u1,
        controller: true, blockOwnerDeletion: true}
    spec:
      ports:
      - {name: http, port: 80, protocol: TCP, targetPort: 8012}
      - {name: https, port: 443, protocol: TCP, targetPort: 8112}
- name: public-service-for-h2c
  source: written for ingressctl
  shows: HTTP/2 has its own port.
  input: |
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: ServerlessService
    metadata: {name: cart-1, namespace: shop, uid: u1}
    spec:
      mode: Serve
      protocolType: h2c
      objectRef: {apiVersion: apps/v1, kind: Deployment, name: cart-1-deployment}
  expected: |
    apiVersion: v1
    kind: Service
    metadata:
      name: cart-1
      namespace: shop
      labels: {networking.internal.knative.dev/serverlessservice: cart-1, networking.internal.knative.dev/serviceType: Public}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: ServerlessService, name: cart-1, uid: u1,
        controller: true, blockOwnerDeletion: true}
    spec:
      ports:
      - {name: http2, port: 81, protocol: TCP, targetPort: 8013, appProtocol: kubernetes.io/h2c}
      - {name: https, port: 443, protocol: TCP, targetPort: 8112}
- name: public-endpoints-keep-serving-port
  source: written for ingressctl
  shows: The public Endpoints copy the addresses, but not the metrics port.
  input: |
    apiVersion: v1
    kind: Endpoints
    metadata: {name: cart-1-private, namespace: shop}
    subsets:
    - addresses:
      - {ip: 10.4.0.7}
      - {ip: 10.4.0.8}
      ports:
      - {name: http, port: 8012, protocol: TCP}
      - {name: http-autometric, port: 9090, protocol: TCP}
    ---
    apiVersion: networking.internal.knative.dev/v1alpha1
    kind: ServerlessService
    metadata: {name: cart-1, namespace: shop, uid: u1}
    spec:
      mode: Serve
      protocolType: http1
      objectRef: {apiVersion: apps/v1, kind: Deployment, name: cart-1-deployment}
  expected: |
    apiVersion: v1
    kind: Endpoints
    metadata:
      name: cart-1
      namespace: shop
      labels: {networking.internal.knative.dev/serverlessservice: cart-1, networking.internal.knative.dev/serviceType: Public}
      ownerReferences:
      - {apiVersion: networking.internal.knative.dev/v1alpha1, kind: ServerlessService, name: cart-1, uid: u1,
        controller: true, blockOwnerDeletion: true}
    subsets:
    - addresses:
      - {ip: 10.4.0.7}
      - {ip: 10.4.0.8}
      ports:
      - {name: http, port: 8012, protocol: TCP}
- name: fewer-activators-than-requested
  source: written for ingressctl
  shows: All activators are used when there are too few.
  input: |
    apiVersion: cases/v1
    kind: SubsetQuery
    metadata: {name: case}
    spec: {n: 5, target: cart-1}
    ---
    apiVersion: v1
    kind: Endpoints
    metadata: {name: activator-service, namespace: knative-testing}
    subsets:
    - addresses:
      - {ip: 10.4.0.7}
      - {ip: 10.4.0.8}
      ports:
      - {name: http, port: 8012}
  expected: |
    apiVersion: v1
    kind: Endpoints
    metadata: {name: activator-service, namespace: knative-testing}
    subsets:
    - addresses:
      - {ip: 10.4.0.7}
      - {ip: 10.4.0.8}
      ports:
      - {name: http, port: 8012}
