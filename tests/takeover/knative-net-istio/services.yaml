apiVersion: v1
items:
- apiVersion: v1
  kind: Service
  metadata:
    name: hello-00001
    namespace: default
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: istio-ingressgateway
    namespace: istio-system
  spec:
    ports:
    - name: http2
      nodePort: 32047
      port: 80
      protocol: TCP
      targetPort: 8080
    - name: https
      nodePort: 31660
      port: 443
      protocol: TCP
      targetPort: 8443
    selector:
      istio: ingressgateway
    type: LoadBalancer
- apiVersion: v1
  kind: Service
  metadata:
    name: knative-local-gateway
    namespace: istio-system
  spec:
    ports:
    - name: http2
      port: 80
      protocol: TCP
      targetPort: 8081
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8444
    selector:
      istio: ingressgateway
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: a-service-with-a-rather-long-name-that-needs-hashing-abc-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: canary
    namespace: shop
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    type: ExternalName
- apiVersion: v1
  kind: Service
  metadata:
    name: canary-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: canary-00002
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: cold-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: dropped-00002
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: failing-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: foreign-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: grpc-00001
    namespace: shop
  spec:
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 81
      protocol: TCP
      targetPort: 8013
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: hello
    namespace: shop
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    type: ExternalName
- apiVersion: v1
  kind: Service
  metadata:
    name: hello-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: internal
    namespace: shop
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    type: ExternalName
- apiVersion: v1
  kind: Service
  metadata:
    name: internal-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: internal-split-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: internal-split-00002
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: labelled-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: mixed-protocol-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: mixed-protocol-00002
    namespace: shop
  spec:
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 81
      protocol: TCP
      targetPort: 8013
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: pinned-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: plain-core
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8080
    selector:
      app: core
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: prod-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: redirected-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: rolled-00002
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: rolling-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: rolling-00002
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: sidecar-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: split
    namespace: shop
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    type: ExternalName
- apiVersion: v1
  kind: Service
  metadata:
    name: split-v1
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: split-v2
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: subdomain-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: tag-local-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: tag-local-00002
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: tagged-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: tagged-00002
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: tagged-00003
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: timeouts-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: twice-00002
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: warm-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: web
    namespace: shop
  spec:
    externalName: knative-local-gateway.istio-system.svc.cluster.local
    ports:
    - appProtocol: kubernetes.io/h2c
      name: http2
      port: 80
      protocol: TCP
      targetPort: 80
    type: ExternalName
- apiVersion: v1
  kind: Service
  metadata:
    name: web-a-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
- apiVersion: v1
  kind: Service
  metadata:
    name: web-b-00001
    namespace: shop
  spec:
    ports:
    - name: http
      port: 80
      protocol: TCP
      targetPort: 8012
    - name: https
      port: 443
      protocol: TCP
      targetPort: 8112
    type: ClusterIP
kind: List
