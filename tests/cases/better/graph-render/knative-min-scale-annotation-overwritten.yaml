reason: |
  IG-R10: the annotation is the user's word where the field says nothing.
expected: |
  apiVersion: serving.knative.dev/v1
  kind: Service
  metadata:
    name: scale-ig
    namespace: default
  spec:
    template:
      metadata:
        labels:
          serving.kserve.io/inferencegraph: scale-ig
          serving.kserve.io/kind: InferenceGraph
        annotations:
          serving.kserve.io/deploymentMode: Knative
          autoscaling.knative.dev/min-scale: '3'
          autoscaling.knative.dev/class: kpa.autoscaling.knative.dev
      spec:
        containers:
        - image: kserve/router:v0.10.0
          args:
          - --graph-json
          - '{"nodes":{"root":{"routerType":"Sequence","steps":[{"serviceUrl":"http://someservice.example.com"}]}},"resources":{}}'
          env:
          - name: PROPAGATE_HEADERS
            value: Authorization,Intuit_tid
          resources:
            limits:
              cpu: 100m
              memory: 500Mi
            requests:
              cpu: 100m
              memory: 100Mi
          readinessProbe:
            httpGet:
              path: /readyz
              port: 8080
              scheme: HTTP
            initialDelaySeconds: 5
            timeoutSeconds: 2
            periodSeconds: 5
            successThreshold: 1
            failureThreshold: 3
          securityContext:
            privileged: false
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            seccompProfile: {type: RuntimeDefault}
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
        automountServiceAccountToken: false
