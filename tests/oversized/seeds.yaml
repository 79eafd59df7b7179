# A valid object of every admitted kind. The first of each list is filled; the others use it.
InferenceService:
- apiVersion: serving.kserve.io/v1beta1
  kind: InferenceService
  metadata: &metadata
    name: large
    namespace: team-a
    labels: {team: a}
    annotations: {note: a}
    finalizers: [example.com/a]
  spec:
    predictor: &predictor
      annotations: {note: a}
      model:
        modelFormat: {name: sklearn}
        storageUri: s3://models/a
        args: ["--a={{.Labels.team}}"]
        env: &env [{name: A, value: a}]
        resources: &resources {limits: {cpu: "1"}, requests: {cpu: "1"}}
        volumeMounts: &mounts [{name: a, mountPath: /a, readOnly: true}]
      volumes: &volumes [{name: a, secret: {secretName: a, items: [{key: a, path: a}]}}]
      imagePullSecrets: [{name: a}]
    transformer:
      containers: [{name: kserve-container, image: "a:1", args: [a], env: *env}]
    canary:
    - trafficPercent: 0
      predictor: {name: next, model: {modelFormat: {name: sklearn}, storageUri: "s3://models/b"}}
KnativeMode:
- apiVersion: serving.kserve.io/v1beta1
  kind: InferenceService
  metadata:
    name: large
    namespace: team-a
    labels: {team: a}
    annotations: {serving.kserve.io/deploymentMode: Knative}
  spec: {predictor: *predictor}
InferenceGraph:
- apiVersion: serving.kserve.io/v1alpha1
  kind: InferenceGraph
  metadata: *metadata
  spec:
    resources: *resources
    requestHeaders: [x-a]
    nodes:
      root:
        routerType: Switch
        steps:
        - serviceUrl: http://backend.team-a/
          condition: a
          requestHeaders: [x-a]
          retries: {attempts: 1, statuses: [503]}
          fallback: {serviceUrl: "http://backend.team-a/"}
ServingRuntime:
- apiVersion: serving.kserve.io/v1alpha1
  kind: ServingRuntime
  metadata: *metadata
  spec: &runtime
    supportedModelFormats: [{name: custom, autoSelect: true, priority: 1}]
    protocolVersions: [v1]
    containers:
    - &container
      name: kserve-container
      image: a:1
      command: [a]
      args: [a]
      env: *env
      envFrom: [{prefix: A, configMapRef: {name: a}}]
      ports: [{name: http1, containerPort: 8080}]
      resources: *resources
      volumeMounts: *mounts
      securityContext: {runAsUser: 1, capabilities: {drop: [ALL]}}
      readinessProbe: {periodSeconds: 1, httpGet: {path: /, httpHeaders: [{name: a, value: a}]}}
    volumes: *volumes
- &user
  apiVersion: serving.kserve.io/v1beta1
  kind: InferenceService
  metadata: {name: user, namespace: team-a}
  spec: {predictor: {model: {modelFormat: {name: custom}, storageUri: "s3://models/a"}}}
ClusterServingRuntime:
- apiVersion: serving.kserve.io/v1alpha1
  kind: ClusterServingRuntime
  metadata: {name: large}
  spec: *runtime
- *user
Service:
- apiVersion: serving.knative.dev/v1
  kind: Service
  metadata: *metadata
  spec:
    template: &template
      metadata: {labels: {team: a}, annotations: {note: a}}
      spec: &revision
        containerConcurrency: 1
        timeoutSeconds: 60
        serviceAccountName: a
        imagePullSecrets: [{name: a}]
        containers: [*container]
        initContainers: [{name: init, image: "a:1"}]
        volumes: *volumes
    traffic: &traffic
    - {latestRevision: true, percent: 0, tag: a}
    - {latestRevision: true, percent: 100}
Configuration:
- apiVersion: serving.knative.dev/v1
  kind: Configuration
  metadata: *metadata
  spec: {template: *template}
Revision:
- apiVersion: serving.knative.dev/v1
  kind: Revision
  metadata: *metadata
  spec: *revision
Route:
- apiVersion: serving.knative.dev/v1
  kind: Route
  metadata: *metadata
  spec:
    traffic:
    - {configurationName: app, percent: 0, tag: a}
    - {revisionName: app-00001, percent: 100}
- &app
  apiVersion: serving.knative.dev/v1
  kind: Service
  metadata: {name: app, namespace: team-a}
  spec: {template: {spec: {containers: [{image: "a:1"}]}}}
DomainMapping:
- apiVersion: serving.knative.dev/v1beta1
  kind: DomainMapping
  metadata: {name: large.example.org, namespace: team-a, labels: {team: a}, annotations: {note: a}}
  spec:
    ref: {apiVersion: serving.knative.dev/v1, kind: Service, name: app, namespace: team-a}
    tls: {secretName: a}
- *app
PodAutoscaler:
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: PodAutoscaler
  metadata: *metadata
  spec:
    containerConcurrency: 1
    protocolType: http1
    reachability: Reachable
    scaleTargetRef: &target {apiVersion: apps/v1, kind: Deployment, name: a}
Metric:
- apiVersion: autoscaling.internal.knative.dev/v1alpha1
  kind: Metric
  metadata: *metadata
  spec: {stableWindow: 60000000000, panicWindow: 6000000000, scrapeTarget: a}
ServerlessService:
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: ServerlessService
  metadata: *metadata
  spec: {mode: Serve, protocolType: http1, numActivators: 2, objectRef: *target}
Ingress:
- apiVersion: networking.internal.knative.dev/v1alpha1
  kind: Ingress
  metadata:
    name: large
    namespace: team-a
    labels: {team: a}
    annotations: {networking.knative.dev/ingress.class: kourier.ingress.networking.knative.dev}
  spec:
    httpOption: Enabled
    tls: [{hosts: [a.example.org], secretName: a, secretNamespace: team-a}]
    rules:
    - hosts: [a.example.org]
      visibility: ExternalIP
      http:
        paths:
        - path: /a
          rewriteHost: a.example.org
          headers: {a: {exact: a}}
          appendHeaders: {a: a}
          splits:
          - &split {serviceName: backend, serviceNamespace: team-a, servicePort: 80, percent: 0}
          - {<<: *split, percent: 100, appendHeaders: {a: a}}
