apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  annotations: {ingressctl.dev/rollout: '{ compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight:
      50, pause: 2s}, {weight: 100}]}', modelFormat: sklearn}
  creationTimestamp: '2027-01-01T22:10:49Z'
  finalizers: [inferenceservice.finalizers]
  generation: 4
  name: iris
  namespace: anever
  uid: 0f35b0e5-bc79-4c9b-9ff7-bc6ac5aacea0
spec:
  predictor:
    annotations: {ingressctl.dev/rollout-stamp: a4883a0fb7fce88f}
    canaryTrafficPercent: 0
    model:
      modelFormat: {name: sklearn}
      name: ''
      resources:
        limits: {cpu: '100'}
        requests: {cpu: '100'}
      storageUri: gs://models/iris/v4
status:
  address: {url: 'http://iris.anever.svc.cluster.local'}
  annotations: {ingressctl.dev/reconciling: the canary has not passed its comparison yet, ingressctl.dev/rollout-models: '{"accepted":["b7264f194925e74e"],"suffixes":[".7179996993ed6a3e"]}',
    ingressctl.dev/rollout-progress: '{"canary":"predictor","phase":"Progressing","step":1,"steps":3,"weight":0,"message":"waiting
      for the latest revision to become ready","revision":"9b8ada4c6c203fda","held":true,"comparison":{"result":"Pending"},"model":"b7264f194925e74e","modelSuffix":".0433c38fdbc9dc94","kserve":{"stamp":"a4883a0fb7fce88f","revision":"iris-predictor-00004","source":"3878a3e2253db071.486a577751214b66"}}'}
  components:
    predictor:
      address: {url: 'http://iris-predictor.anever.svc.cluster.local'}
      latestCreatedRevision: iris-predictor-00004
      latestReadyRevision: iris-predictor-00001
      latestRolledoutRevision: iris-predictor-00001
      traffic:
      - {latestRevision: true, percent: 0, revisionName: iris-predictor-00001}
      - {latestRevision: false, percent: 100, revisionName: iris-predictor-00001, tag: prev, url: 'http://prev-iris-predictor-anever.example.com'}
      url: http://iris-predictor-anever.example.com
  conditions:
  - {lastTransitionTime: '2027-01-01T22:13:10Z', status: 'True', type: IngressReady}
  - {lastTransitionTime: '2027-01-01T22:13:10Z', reason: PredictorConfigurationReady not ready, severity: Info, status: 'False',
    type: LatestDeploymentReady}
  - {lastTransitionTime: '2027-01-01T22:13:10Z', message: 'Revision "iris-predictor-00004" failed with message: 0/1 nodes
      are available: 1 Insufficient cpu..', reason: RevisionFailed, severity: Info, status: 'False', type: PredictorConfigurationReady}
  - {lastTransitionTime: '2027-01-01T22:13:10Z', message: 'Revision "iris-predictor-00004" failed with message: 0/1 nodes
      are available: 1 Insufficient cpu..', reason: RevisionFailed, status: 'False', type: PredictorReady}
  - {lastTransitionTime: '2027-01-01T22:11:03Z', severity: Info, status: 'True', type: PredictorRouteReady}
  - {lastTransitionTime: '2027-01-01T22:13:10Z', message: 'Revision "iris-predictor-00004" failed with message: 0/1 nodes
      are available: 1 Insufficient cpu..', reason: RevisionFailed, status: 'False', type: Ready}
  - {lastTransitionTime: '2027-01-01T22:11:03Z', severity: Info, status: 'True', type: RoutesReady}
  - {lastTransitionTime: '2027-01-01T22:10:49Z', severity: Info, status: 'False', type: Stopped}
  deploymentMode: Knative
  modelStatus:
    copies: {failedCopies: 0}
    lastFailureInfo: {exitCode: 1, message: 'RuntimeError: Failed to fetch model. No model found in gs://models/iris/missing3.

        ', reason: ModelLoadFailed}
    states: {activeModelState: Loaded, targetModelState: FailedToLoad}
    transitionStatus: BlockedByFailedLoad
  observedGeneration: 5
  servingRuntimeName: plain
  url: http://iris-anever.example.com
---
apiVersion: serving.kserve.io/v1alpha1
kind: ServingRuntime
metadata:
  annotations: {}
  creationTimestamp: '2027-01-01T22:10:46Z'
  generation: 1
  name: plain
  namespace: anever
  uid: 690f8690-7c9f-4536-8cdb-19a9df6bfa08
spec:
  containers:
  - command: [python3, -S, -c, "\"\"\"A model named by the end of its storageUri, which it returns in X-Model. With --predictor_host,\
        \ a transformer.\n\nWords in a model's name: `bad` answers 3 of 150 rows differently, `crash` exits at once, `loadN`\
        \ loads for N seconds, and\n`wide` takes two features instead of one. Live requests have values above 1000, and samples\
        \ do not: `flaky` fails 30% of\nthe live ones, `hang` never answers them, and `dies` exits at the 15th and never starts\
        \ again.\nA `wide` transformer adds the second feature, and a `bad` one changes the answers.\n\"\"\"\nimport http.server\
        \ as s, itertools, json, os, re, signal, sys, threading, time, urllib.request as u\nname = os.environ.get(\"URI\"\
        , \"t\").rsplit(\"/\", 1)[-1] + os.environ.get(\"SUFFIX\", \"\")\nhost = sys.argv[sys.argv.index(\"--predictor_host\"\
        ) + 1] if \"--predictor_host\" in sys.argv else \"\"\nlive, grave = itertools.count(1), os.path.expanduser(\"~/died\"\
        )\nif \"crash\" in name or os.path.exists(grave): sys.exit(\"the model cannot be loaded\")\nclass H(s.BaseHTTPRequestHandler):\n\
        \    protocol_version, wbufsize = \"HTTP/1.1\", -1\n    def log_message(self, *_): pass\n    def reply(self, status,\
        \ body, model=name):\n        self.send_response(status); self.send_header(\"Content-Length\", len(body)); self.send_header(\"\
        X-Model\", model)\n        self.send_header(\"Content-Type\", \"application/json\"); self.end_headers(); self.wfile.write(body)\n\
        \    def do_GET(self): self.reply(200, b\"{}\")\n    def do_POST(self):\n        rows = json.loads(self.rfile.read(int(self.headers[\"\
        Content-Length\"])))[\"instances\"]\n        if host:\n            rows = [[row[0] + (\"bad\" in name)] + [0] * (\"\
        wide\" in name) for row in rows]\n            try: answer = u.urlopen(\"http://\" + host + self.path, json.dumps({\"\
        instances\": rows}).encode(), 30)\n            except u.HTTPError as error: return self.reply(error.code, name.encode()\
        \ + b\":\" + error.read())\n            except Exception as error: return self.reply(502, str(error).encode())\n \
        \           return self.reply(200, answer.read(), name + \":\" + answer.headers[\"X-Model\"])\n        if len(rows[0])\
        \ != 1 + (\"wide\" in name): return self.reply(500, name.encode() + b\" wrong features\")\n        if rows[0][0] >\
        \ 1000:\n            count = next(live)\n            if \"flaky\" in name and count % 10 in (2, 5, 8): return self.reply(500,\
        \ name.encode())\n            if \"hang\" in name: time.sleep(900)\n            if \"dies\" in name and count == 15:\
        \ open(grave, \"w\").close(); os._exit(137)\n        self.reply(200, json.dumps({\"predictions\": [(x + (\"bad\" in\
        \ name and x % 50 == 7)) % 3 for x, *_ in rows]}).encode())\nsignal.signal(signal.SIGTERM, lambda *_: threading.Timer(3,\
        \ os._exit, [0]).start())\ntime.sleep(int((re.findall(\"load([0-9]+)\", name) or [0])[0]))\ns.ThreadingHTTPServer.request_queue_size\
        \ = 128\ns.ThreadingHTTPServer((\"\", 8080), H).serve_forever()\n"]
    env:
    - {name: SUFFIX, value: ''}
    - name: URI
      valueFrom:
        fieldRef: {fieldPath: 'metadata.annotations[''internal.serving.kserve.io/storage-initializer-sourceuri'']'}
    image: echo
    name: kserve-container
  supportedModelFormats:
  - {autoSelect: true, name: sklearn, priority: 9}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations: {deployment.kubernetes.io/revision: '1', ingressctl.dev/rollout: '{ compare: { configMap: iris-requests}, steps:
      [{weight: 10, pause: 2s}, {weight: 50, pause: 2s}, {weight: 100}]}', ingressctl.dev/rollout-stamp: c3468118f5edba2c,
    internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/missing3', serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager'}
  creationTimestamp: '2027-01-01T22:12:47Z'
  generation: 1
  labels: {app: iris-predictor-00003, component: predictor, serving.knative.dev/configuration: iris-predictor, serving.knative.dev/configurationGeneration: '3',
    serving.knative.dev/configurationUID: bd8253ce-c181-4bf6-823c-a78a19f069cd, serving.knative.dev/revision: iris-predictor-00003,
    serving.knative.dev/revisionUID: 34c365d4-e1af-4d21-8598-d647f4bf7f02, serving.knative.dev/service: iris-predictor, serving.knative.dev/serviceUID: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7,
    serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-00003-deployment
  namespace: anever
  ownerReferences:
  - {apiVersion: serving.knative.dev/v1, blockOwnerDeletion: true, controller: true, kind: Revision, name: iris-predictor-00003,
    uid: 34c365d4-e1af-4d21-8598-d647f4bf7f02}
  uid: 0e459f40-302d-46cc-b971-4933e547c235
spec:
  progressDeadlineSeconds: 600
  replicas: 1
  revisionHistoryLimit: 0
  selector:
    matchLabels: {serving.knative.dev/revisionUID: 34c365d4-e1af-4d21-8598-d647f4bf7f02}
  strategy:
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}
    type: RollingUpdate
status:
  conditions:
  - {lastTransitionTime: '2027-01-01T22:12:48Z', lastUpdateTime: '2027-01-01T22:12:48Z', message: Deployment does not have
      minimum availability., reason: MinimumReplicasUnavailable, status: 'False', type: Available}
  - {lastTransitionTime: '2027-01-01T22:12:47Z', lastUpdateTime: '2027-01-01T22:12:49Z', message: ReplicaSet "iris-predictor-00003-deployment-bcc4df77f"
      is progressing., reason: ReplicaSetUpdated, status: 'True', type: Progressing}
  observedGeneration: 1
  replicas: 1
  unavailableReplicas: 1
  updatedReplicas: 1
---
apiVersion: apps/v1
kind: Deployment
metadata:
  annotations: {deployment.kubernetes.io/revision: '1', ingressctl.dev/rollout: '{ compare: { configMap: iris-requests}, steps:
      [{weight: 10, pause: 2s}, {weight: 50, pause: 2s}, {weight: 100}]}', ingressctl.dev/rollout-stamp: a4883a0fb7fce88f,
    internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/v4', serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager'}
  creationTimestamp: '2027-01-01T22:13:06Z'
  generation: 1
  labels: {app: iris-predictor-00004, component: predictor, serving.knative.dev/configuration: iris-predictor, serving.knative.dev/configurationGeneration: '4',
    serving.knative.dev/configurationUID: bd8253ce-c181-4bf6-823c-a78a19f069cd, serving.knative.dev/revision: iris-predictor-00004,
    serving.knative.dev/revisionUID: 67cb6758-b1c4-4d22-a351-074a38723ef8, serving.knative.dev/service: iris-predictor, serving.knative.dev/serviceUID: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7,
    serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-00004-deployment
  namespace: anever
  ownerReferences:
  - {apiVersion: serving.knative.dev/v1, blockOwnerDeletion: true, controller: true, kind: Revision, name: iris-predictor-00004,
    uid: 67cb6758-b1c4-4d22-a351-074a38723ef8}
  uid: d7f1ac82-cd2a-4bcd-bdd3-3c1d96442164
spec:
  progressDeadlineSeconds: 600
  replicas: 1
  revisionHistoryLimit: 0
  selector:
    matchLabels: {serving.knative.dev/revisionUID: 67cb6758-b1c4-4d22-a351-074a38723ef8}
  strategy:
    rollingUpdate: {maxSurge: 25%, maxUnavailable: 0}
    type: RollingUpdate
status:
  conditions:
  - {lastTransitionTime: '2027-01-01T22:13:06Z', lastUpdateTime: '2027-01-01T22:13:06Z', message: Deployment does not have
      minimum availability., reason: MinimumReplicasUnavailable, status: 'False', type: Available}
  - {lastTransitionTime: '2027-01-01T22:13:06Z', lastUpdateTime: '2027-01-01T22:13:07Z', message: ReplicaSet "iris-predictor-00004-deployment-6b88bfddd4"
      is progressing., reason: ReplicaSetUpdated, status: 'True', type: Progressing}
  observedGeneration: 1
  replicas: 1
  unavailableReplicas: 1
  updatedReplicas: 1
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  annotations: {deployment.kubernetes.io/desired-replicas: '1', deployment.kubernetes.io/max-replicas: '2', deployment.kubernetes.io/revision: '1',
    ingressctl.dev/rollout: '{ compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight: 50, pause:
      2s}, {weight: 100}]}', ingressctl.dev/rollout-stamp: c3468118f5edba2c, internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/missing3',
    serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager'}
  creationTimestamp: '2027-01-01T22:12:47Z'
  generation: 1
  labels: {app: iris-predictor-00003, component: predictor, pod-template-hash: bcc4df77f, serving.knative.dev/configuration: iris-predictor,
    serving.knative.dev/configurationGeneration: '3', serving.knative.dev/configurationUID: bd8253ce-c181-4bf6-823c-a78a19f069cd,
    serving.knative.dev/revision: iris-predictor-00003, serving.knative.dev/revisionUID: 34c365d4-e1af-4d21-8598-d647f4bf7f02,
    serving.knative.dev/service: iris-predictor, serving.knative.dev/serviceUID: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-00003-deployment-bcc4df77f
  namespace: anever
  ownerReferences:
  - {apiVersion: apps/v1, blockOwnerDeletion: true, controller: true, kind: Deployment, name: iris-predictor-00003-deployment,
    uid: 0e459f40-302d-46cc-b971-4933e547c235}
  uid: 18460fa5-7679-4f3e-894b-d177c320ef2d
spec:
  replicas: 1
  selector:
    matchLabels: {pod-template-hash: bcc4df77f, serving.knative.dev/revisionUID: 34c365d4-e1af-4d21-8598-d647f4bf7f02}
status: {fullyLabeledReplicas: 1, observedGeneration: 1, replicas: 1}
---
apiVersion: apps/v1
kind: ReplicaSet
metadata:
  annotations: {deployment.kubernetes.io/desired-replicas: '1', deployment.kubernetes.io/max-replicas: '2', deployment.kubernetes.io/revision: '1',
    ingressctl.dev/rollout: '{ compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight: 50, pause:
      2s}, {weight: 100}]}', ingressctl.dev/rollout-stamp: a4883a0fb7fce88f, internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/v4',
    serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager'}
  creationTimestamp: '2027-01-01T22:13:06Z'
  generation: 1
  labels: {app: iris-predictor-00004, component: predictor, pod-template-hash: 6b88bfddd4, serving.knative.dev/configuration: iris-predictor,
    serving.knative.dev/configurationGeneration: '4', serving.knative.dev/configurationUID: bd8253ce-c181-4bf6-823c-a78a19f069cd,
    serving.knative.dev/revision: iris-predictor-00004, serving.knative.dev/revisionUID: 67cb6758-b1c4-4d22-a351-074a38723ef8,
    serving.knative.dev/service: iris-predictor, serving.knative.dev/serviceUID: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-00004-deployment-6b88bfddd4
  namespace: anever
  ownerReferences:
  - {apiVersion: apps/v1, blockOwnerDeletion: true, controller: true, kind: Deployment, name: iris-predictor-00004-deployment,
    uid: d7f1ac82-cd2a-4bcd-bdd3-3c1d96442164}
  uid: b0578ea1-cab2-4530-bdf9-0d6e3a0e2319
spec:
  replicas: 1
  selector:
    matchLabels: {pod-template-hash: 6b88bfddd4, serving.knative.dev/revisionUID: 67cb6758-b1c4-4d22-a351-074a38723ef8}
status: {fullyLabeledReplicas: 1, observedGeneration: 1, replicas: 1}
---
apiVersion: v1
kind: Pod
metadata:
  annotations: {ingressctl.dev/rollout: '{ compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight:
      50, pause: 2s}, {weight: 100}]}', ingressctl.dev/rollout-stamp: c3468118f5edba2c, internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/missing3',
    kubectl.kubernetes.io/default-container: kserve-container, serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager',
    serving.kserve.io/enable-metric-aggregation: 'false', serving.kserve.io/enable-prometheus-scraping: 'false'}
  creationTimestamp: '2027-01-01T22:12:48Z'
  generateName: iris-predictor-00003-deployment-bcc4df77f-
  generation: 1
  labels: {app: iris-predictor-00003, component: predictor, pod-template-hash: bcc4df77f, serving.knative.dev/configuration: iris-predictor,
    serving.knative.dev/configurationGeneration: '3', serving.knative.dev/configurationUID: bd8253ce-c181-4bf6-823c-a78a19f069cd,
    serving.knative.dev/revision: iris-predictor-00003, serving.knative.dev/revisionUID: 34c365d4-e1af-4d21-8598-d647f4bf7f02,
    serving.knative.dev/service: iris-predictor, serving.knative.dev/serviceUID: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-00003-deployment-bcc4df77f-xtjbl
  namespace: anever
  ownerReferences:
  - {apiVersion: apps/v1, blockOwnerDeletion: true, controller: true, kind: ReplicaSet, name: iris-predictor-00003-deployment-bcc4df77f,
    uid: 18460fa5-7679-4f3e-894b-d177c320ef2d}
  uid: 2a431b59-72c1-4444-8e11-98ed5f82e3ae
status:
  conditions:
  - {lastProbeTime: null, lastTransitionTime: '2027-01-01T22:12:48Z', status: 'True', type: PodScheduled}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-01T22:12:49Z', status: 'True', type: PodReadyToStartContainers}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-01T22:12:48Z', status: 'False', type: Initialized}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-01T22:12:48Z', status: 'False', type: ContainersReady}
  - {lastProbeTime: null, lastTransitionTime: '2027-01-01T22:12:48Z', status: 'False', type: Ready}
  containerStatuses:
  - image: echo
    imageID: echo
    lastState: {}
    name: kserve-container
    ready: false
    restartCount: 0
    started: false
    state:
      waiting: {reason: PodInitializing}
  - image: knative/queue
    imageID: knative/queue
    lastState: {}
    name: queue-proxy
    ready: false
    restartCount: 0
    started: false
    state:
      waiting: {reason: PodInitializing}
  hostIP: 10.244.0.1
  hostIPs:
  - {ip: 10.244.0.1}
  initContainerStatuses:
  - image: kserve/storage-initializer:v0.17.1
    imageID: kserve/storage-initializer:v0.17.1
    lastState:
      terminated: {exitCode: 1, finishedAt: '2027-01-01T22:13:21Z', message: 'RuntimeError: Failed to fetch model. No model
          found in gs://models/iris/missing3.

          ', reason: Error, startedAt: '2027-01-01T22:13:20Z'}
    name: storage-initializer
    ready: false
    restartCount: 6
    started: false
    state:
      waiting: {message: back-off 20s restarting storage-initializer, reason: CrashLoopBackOff}
  phase: Pending
  podIP: 10.244.1.33
  podIPs:
  - {ip: 10.244.1.33}
  qosClass: Burstable
  startTime: '2027-01-01T22:12:48Z'
---
apiVersion: v1
kind: Pod
metadata:
  annotations: {ingressctl.dev/rollout: '{ compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight:
      50, pause: 2s}, {weight: 100}]}', ingressctl.dev/rollout-stamp: a4883a0fb7fce88f, internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/v4',
    kubectl.kubernetes.io/default-container: kserve-container, serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager',
    serving.kserve.io/enable-metric-aggregation: 'false', serving.kserve.io/enable-prometheus-scraping: 'false'}
  creationTimestamp: '2027-01-01T22:13:06Z'
  generateName: iris-predictor-00004-deployment-6b88bfddd4-
  generation: 1
  labels: {app: iris-predictor-00004, component: predictor, pod-template-hash: 6b88bfddd4, serving.knative.dev/configuration: iris-predictor,
    serving.knative.dev/configurationGeneration: '4', serving.knative.dev/configurationUID: bd8253ce-c181-4bf6-823c-a78a19f069cd,
    serving.knative.dev/revision: iris-predictor-00004, serving.knative.dev/revisionUID: 67cb6758-b1c4-4d22-a351-074a38723ef8,
    serving.knative.dev/service: iris-predictor, serving.knative.dev/serviceUID: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-00004-deployment-6b88bfddd4-9lqff
  namespace: anever
  ownerReferences:
  - {apiVersion: apps/v1, blockOwnerDeletion: true, controller: true, kind: ReplicaSet, name: iris-predictor-00004-deployment-6b88bfddd4,
    uid: b0578ea1-cab2-4530-bdf9-0d6e3a0e2319}
  uid: ee079123-023d-4003-9d2e-dacb3247e05b
status:
  conditions:
  - {lastProbeTime: null, lastTransitionTime: '2027-01-01T22:13:06Z', message: '0/1 nodes are available: 1 Insufficient cpu.',
    reason: Unschedulable, status: 'False', type: PodScheduled}
  phase: Pending
  qosClass: Burstable
---
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  annotations: {serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager', serving.knative.dev/lastModifier: 'system:serviceaccount:kserve:kserve-controller-manager'}
  creationTimestamp: '2027-01-01T22:10:49Z'
  generation: 5
  labels: {component: predictor, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor
  namespace: anever
  ownerReferences:
  - {apiVersion: serving.kserve.io/v1beta1, blockOwnerDeletion: true, controller: true, kind: InferenceService, name: iris,
    uid: 0f35b0e5-bc79-4c9b-9ff7-bc6ac5aacea0}
  uid: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7
spec:
  template:
    metadata:
      annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/min-scale: '1', ingressctl.dev/rollout: '{
          compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight: 50, pause: 2s}, {weight: 100}]}',
        ingressctl.dev/rollout-stamp: a4883a0fb7fce88f, internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/v4'}
      labels: {component: predictor, serving.kserve.io/inferenceservice: iris}
    spec:
      containerConcurrency: 0
      containers:
      - command: [python3, -S, -c, "\"\"\"A model named by the end of its storageUri, which it returns in X-Model. With --predictor_host,\
            \ a transformer.\n\nWords in a model's name: `bad` answers 3 of 150 rows differently, `crash` exits at once, `loadN`\
            \ loads for N seconds, and\n`wide` takes two features instead of one. Live requests have values above 1000, and\
            \ samples do not: `flaky` fails 30% of\nthe live ones, `hang` never answers them, and `dies` exits at the 15th\
            \ and never starts again.\nA `wide` transformer adds the second feature, and a `bad` one changes the answers.\n\
            \"\"\"\nimport http.server as s, itertools, json, os, re, signal, sys, threading, time, urllib.request as u\n\
            name = os.environ.get(\"URI\", \"t\").rsplit(\"/\", 1)[-1] + os.environ.get(\"SUFFIX\", \"\")\nhost = sys.argv[sys.argv.index(\"\
            --predictor_host\") + 1] if \"--predictor_host\" in sys.argv else \"\"\nlive, grave = itertools.count(1), os.path.expanduser(\"\
            ~/died\")\nif \"crash\" in name or os.path.exists(grave): sys.exit(\"the model cannot be loaded\")\nclass H(s.BaseHTTPRequestHandler):\n\
            \    protocol_version, wbufsize = \"HTTP/1.1\", -1\n    def log_message(self, *_): pass\n    def reply(self, status,\
            \ body, model=name):\n        self.send_response(status); self.send_header(\"Content-Length\", len(body)); self.send_header(\"\
            X-Model\", model)\n        self.send_header(\"Content-Type\", \"application/json\"); self.end_headers(); self.wfile.write(body)\n\
            \    def do_GET(self): self.reply(200, b\"{}\")\n    def do_POST(self):\n        rows = json.loads(self.rfile.read(int(self.headers[\"\
            Content-Length\"])))[\"instances\"]\n        if host:\n            rows = [[row[0] + (\"bad\" in name)] + [0]\
            \ * (\"wide\" in name) for row in rows]\n            try: answer = u.urlopen(\"http://\" + host + self.path, json.dumps({\"\
            instances\": rows}).encode(), 30)\n            except u.HTTPError as error: return self.reply(error.code, name.encode()\
            \ + b\":\" + error.read())\n            except Exception as error: return self.reply(502, str(error).encode())\n\
            \            return self.reply(200, answer.read(), name + \":\" + answer.headers[\"X-Model\"])\n        if len(rows[0])\
            \ != 1 + (\"wide\" in name): return self.reply(500, name.encode() + b\" wrong features\")\n        if rows[0][0]\
            \ > 1000:\n            count = next(live)\n            if \"flaky\" in name and count % 10 in (2, 5, 8): return\
            \ self.reply(500, name.encode())\n            if \"hang\" in name: time.sleep(900)\n            if \"dies\" in\
            \ name and count == 15: open(grave, \"w\").close(); os._exit(137)\n        self.reply(200, json.dumps({\"predictions\"\
            : [(x + (\"bad\" in name and x % 50 == 7)) % 3 for x, *_ in rows]}).encode())\nsignal.signal(signal.SIGTERM, lambda\
            \ *_: threading.Timer(3, os._exit, [0]).start())\ntime.sleep(int((re.findall(\"load([0-9]+)\", name) or [0])[0]))\n\
            s.ThreadingHTTPServer.request_queue_size = 128\ns.ThreadingHTTPServer((\"\", 8080), H).serve_forever()\n"]
        env:
        - {name: SUFFIX}
        - name: URI
          valueFrom:
            fieldRef: {fieldPath: 'metadata.annotations[''internal.serving.kserve.io/storage-initializer-sourceuri'']'}
        - {name: INFERENCE_SERVICE_NAME, value: iris}
        image: echo
        name: kserve-container
        readinessProbe:
          successThreshold: 1
          tcpSocket: {port: 0}
        resources:
          limits: {cpu: '100'}
          requests: {cpu: '100'}
      enableServiceLinks: false
      timeoutSeconds: 300
  traffic:
  - {latestRevision: true, percent: 0}
  - {latestRevision: false, percent: 100, revisionName: iris-predictor-00001, tag: prev}
status:
  address: {url: 'http://iris-predictor.anever.svc.cluster.local'}
  conditions:
  - {lastTransitionTime: '2027-01-01T22:13:09Z', message: 'Revision "iris-predictor-00004" failed with message: 0/1 nodes
      are available: 1 Insufficient cpu..', reason: RevisionFailed, status: 'False', type: ConfigurationsReady}
  - {lastTransitionTime: '2027-01-01T22:13:09Z', message: 'Revision "iris-predictor-00004" failed with message: 0/1 nodes
      are available: 1 Insufficient cpu..', reason: RevisionFailed, status: 'False', type: Ready}
  - {lastTransitionTime: '2027-01-01T22:11:12Z', status: 'True', type: RoutesReady}
  latestCreatedRevisionName: iris-predictor-00004
  latestReadyRevisionName: iris-predictor-00001
  observedGeneration: 5
  traffic:
  - {latestRevision: true, percent: 0, revisionName: iris-predictor-00001}
  - {latestRevision: false, percent: 100, revisionName: iris-predictor-00001, tag: prev, url: 'http://prev-iris-predictor-anever.example.com'}
  url: http://iris-predictor-anever.example.com
---
apiVersion: serving.knative.dev/v1
kind: Configuration
metadata:
  annotations: {serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager', serving.knative.dev/lastModifier: 'system:serviceaccount:kserve:kserve-controller-manager',
    serving.knative.dev/routes: iris-predictor}
  creationTimestamp: '2027-01-01T22:10:49Z'
  generation: 4
  labels: {component: predictor, serving.knative.dev/service: iris-predictor, serving.knative.dev/serviceUID: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7,
    serving.kserve.io/inferenceservice: iris}
  name: iris-predictor
  namespace: anever
  ownerReferences:
  - {apiVersion: serving.knative.dev/v1, blockOwnerDeletion: true, controller: true, kind: Service, name: iris-predictor,
    uid: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7}
  uid: bd8253ce-c181-4bf6-823c-a78a19f069cd
spec:
  template:
    metadata:
      annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/min-scale: '1', ingressctl.dev/rollout: '{
          compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight: 50, pause: 2s}, {weight: 100}]}',
        ingressctl.dev/rollout-stamp: a4883a0fb7fce88f, internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/v4'}
      labels: {component: predictor, serving.kserve.io/inferenceservice: iris}
    spec:
      containerConcurrency: 0
      containers:
      - command: [python3, -S, -c, "\"\"\"A model named by the end of its storageUri, which it returns in X-Model. With --predictor_host,\
            \ a transformer.\n\nWords in a model's name: `bad` answers 3 of 150 rows differently, `crash` exits at once, `loadN`\
            \ loads for N seconds, and\n`wide` takes two features instead of one. Live requests have values above 1000, and\
            \ samples do not: `flaky` fails 30% of\nthe live ones, `hang` never answers them, and `dies` exits at the 15th\
            \ and never starts again.\nA `wide` transformer adds the second feature, and a `bad` one changes the answers.\n\
            \"\"\"\nimport http.server as s, itertools, json, os, re, signal, sys, threading, time, urllib.request as u\n\
            name = os.environ.get(\"URI\", \"t\").rsplit(\"/\", 1)[-1] + os.environ.get(\"SUFFIX\", \"\")\nhost = sys.argv[sys.argv.index(\"\
            --predictor_host\") + 1] if \"--predictor_host\" in sys.argv else \"\"\nlive, grave = itertools.count(1), os.path.expanduser(\"\
            ~/died\")\nif \"crash\" in name or os.path.exists(grave): sys.exit(\"the model cannot be loaded\")\nclass H(s.BaseHTTPRequestHandler):\n\
            \    protocol_version, wbufsize = \"HTTP/1.1\", -1\n    def log_message(self, *_): pass\n    def reply(self, status,\
            \ body, model=name):\n        self.send_response(status); self.send_header(\"Content-Length\", len(body)); self.send_header(\"\
            X-Model\", model)\n        self.send_header(\"Content-Type\", \"application/json\"); self.end_headers(); self.wfile.write(body)\n\
            \    def do_GET(self): self.reply(200, b\"{}\")\n    def do_POST(self):\n        rows = json.loads(self.rfile.read(int(self.headers[\"\
            Content-Length\"])))[\"instances\"]\n        if host:\n            rows = [[row[0] + (\"bad\" in name)] + [0]\
            \ * (\"wide\" in name) for row in rows]\n            try: answer = u.urlopen(\"http://\" + host + self.path, json.dumps({\"\
            instances\": rows}).encode(), 30)\n            except u.HTTPError as error: return self.reply(error.code, name.encode()\
            \ + b\":\" + error.read())\n            except Exception as error: return self.reply(502, str(error).encode())\n\
            \            return self.reply(200, answer.read(), name + \":\" + answer.headers[\"X-Model\"])\n        if len(rows[0])\
            \ != 1 + (\"wide\" in name): return self.reply(500, name.encode() + b\" wrong features\")\n        if rows[0][0]\
            \ > 1000:\n            count = next(live)\n            if \"flaky\" in name and count % 10 in (2, 5, 8): return\
            \ self.reply(500, name.encode())\n            if \"hang\" in name: time.sleep(900)\n            if \"dies\" in\
            \ name and count == 15: open(grave, \"w\").close(); os._exit(137)\n        self.reply(200, json.dumps({\"predictions\"\
            : [(x + (\"bad\" in name and x % 50 == 7)) % 3 for x, *_ in rows]}).encode())\nsignal.signal(signal.SIGTERM, lambda\
            \ *_: threading.Timer(3, os._exit, [0]).start())\ntime.sleep(int((re.findall(\"load([0-9]+)\", name) or [0])[0]))\n\
            s.ThreadingHTTPServer.request_queue_size = 128\ns.ThreadingHTTPServer((\"\", 8080), H).serve_forever()\n"]
        env:
        - {name: SUFFIX}
        - name: URI
          valueFrom:
            fieldRef: {fieldPath: 'metadata.annotations[''internal.serving.kserve.io/storage-initializer-sourceuri'']'}
        - {name: INFERENCE_SERVICE_NAME, value: iris}
        image: echo
        name: kserve-container
        readinessProbe:
          successThreshold: 1
          tcpSocket: {port: 0}
        resources:
          limits: {cpu: '100'}
          requests: {cpu: '100'}
      enableServiceLinks: false
      timeoutSeconds: 300
status:
  conditions:
  - {lastTransitionTime: '2027-01-01T22:13:09Z', message: 'Revision "iris-predictor-00004" failed with message: 0/1 nodes
      are available: 1 Insufficient cpu..', reason: RevisionFailed, status: 'False', type: Ready}
  latestCreatedRevisionName: iris-predictor-00004
  latestReadyRevisionName: iris-predictor-00001
  observedGeneration: 4
---
apiVersion: serving.knative.dev/v1
kind: Revision
metadata:
  annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/min-scale: '1', ingressctl.dev/rollout: '{
      compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight: 50, pause: 2s}, {weight: 100}]}', ingressctl.dev/rollout-stamp: c3468118f5edba2c,
    internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/missing3', serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager',
    serving.knative.dev/routingStateModified: '2027-01-01T22:13:06Z'}
  creationTimestamp: '2027-01-01T22:12:47Z'
  generation: 1
  labels: {component: predictor, serving.knative.dev/configuration: iris-predictor, serving.knative.dev/configurationGeneration: '3',
    serving.knative.dev/configurationUID: bd8253ce-c181-4bf6-823c-a78a19f069cd, serving.knative.dev/routingState: reserve,
    serving.knative.dev/service: iris-predictor, serving.knative.dev/serviceUID: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-00003
  namespace: anever
  ownerReferences:
  - {apiVersion: serving.knative.dev/v1, blockOwnerDeletion: true, controller: true, kind: Configuration, name: iris-predictor,
    uid: bd8253ce-c181-4bf6-823c-a78a19f069cd}
  uid: 34c365d4-e1af-4d21-8598-d647f4bf7f02
spec:
  containerConcurrency: 0
  containers:
  - command: [python3, -S, -c, "\"\"\"A model named by the end of its storageUri, which it returns in X-Model. With --predictor_host,\
        \ a transformer.\n\nWords in a model's name: `bad` answers 3 of 150 rows differently, `crash` exits at once, `loadN`\
        \ loads for N seconds, and\n`wide` takes two features instead of one. Live requests have values above 1000, and samples\
        \ do not: `flaky` fails 30% of\nthe live ones, `hang` never answers them, and `dies` exits at the 15th and never starts\
        \ again.\nA `wide` transformer adds the second feature, and a `bad` one changes the answers.\n\"\"\"\nimport http.server\
        \ as s, itertools, json, os, re, signal, sys, threading, time, urllib.request as u\nname = os.environ.get(\"URI\"\
        , \"t\").rsplit(\"/\", 1)[-1] + os.environ.get(\"SUFFIX\", \"\")\nhost = sys.argv[sys.argv.index(\"--predictor_host\"\
        ) + 1] if \"--predictor_host\" in sys.argv else \"\"\nlive, grave = itertools.count(1), os.path.expanduser(\"~/died\"\
        )\nif \"crash\" in name or os.path.exists(grave): sys.exit(\"the model cannot be loaded\")\nclass H(s.BaseHTTPRequestHandler):\n\
        \    protocol_version, wbufsize = \"HTTP/1.1\", -1\n    def log_message(self, *_): pass\n    def reply(self, status,\
        \ body, model=name):\n        self.send_response(status); self.send_header(\"Content-Length\", len(body)); self.send_header(\"\
        X-Model\", model)\n        self.send_header(\"Content-Type\", \"application/json\"); self.end_headers(); self.wfile.write(body)\n\
        \    def do_GET(self): self.reply(200, b\"{}\")\n    def do_POST(self):\n        rows = json.loads(self.rfile.read(int(self.headers[\"\
        Content-Length\"])))[\"instances\"]\n        if host:\n            rows = [[row[0] + (\"bad\" in name)] + [0] * (\"\
        wide\" in name) for row in rows]\n            try: answer = u.urlopen(\"http://\" + host + self.path, json.dumps({\"\
        instances\": rows}).encode(), 30)\n            except u.HTTPError as error: return self.reply(error.code, name.encode()\
        \ + b\":\" + error.read())\n            except Exception as error: return self.reply(502, str(error).encode())\n \
        \           return self.reply(200, answer.read(), name + \":\" + answer.headers[\"X-Model\"])\n        if len(rows[0])\
        \ != 1 + (\"wide\" in name): return self.reply(500, name.encode() + b\" wrong features\")\n        if rows[0][0] >\
        \ 1000:\n            count = next(live)\n            if \"flaky\" in name and count % 10 in (2, 5, 8): return self.reply(500,\
        \ name.encode())\n            if \"hang\" in name: time.sleep(900)\n            if \"dies\" in name and count == 15:\
        \ open(grave, \"w\").close(); os._exit(137)\n        self.reply(200, json.dumps({\"predictions\": [(x + (\"bad\" in\
        \ name and x % 50 == 7)) % 3 for x, *_ in rows]}).encode())\nsignal.signal(signal.SIGTERM, lambda *_: threading.Timer(3,\
        \ os._exit, [0]).start())\ntime.sleep(int((re.findall(\"load([0-9]+)\", name) or [0])[0]))\ns.ThreadingHTTPServer.request_queue_size\
        \ = 128\ns.ThreadingHTTPServer((\"\", 8080), H).serve_forever()\n"]
    env:
    - {name: SUFFIX}
    - name: URI
      valueFrom:
        fieldRef: {fieldPath: 'metadata.annotations[''internal.serving.kserve.io/storage-initializer-sourceuri'']'}
    - {name: INFERENCE_SERVICE_NAME, value: iris}
    image: echo
    name: kserve-container
    readinessProbe:
      successThreshold: 1
      tcpSocket: {port: 0}
    resources: {}
  enableServiceLinks: false
  timeoutSeconds: 300
status:
  actualReplicas: 0
  conditions:
  - {lastTransitionTime: '2027-01-01T22:12:51Z', message: Requests to the target are being buffered as resources are provisioned.,
    reason: Queued, severity: Info, status: Unknown, type: Active}
  - {lastTransitionTime: '2027-01-01T22:12:47Z', reason: Deploying, status: Unknown, type: ContainerHealthy}
  - {lastTransitionTime: '2027-01-01T22:12:47Z', reason: Deploying, status: Unknown, type: Ready}
  - {lastTransitionTime: '2027-01-01T22:12:47Z', reason: Deploying, status: Unknown, type: ResourcesAvailable}
  containerStatuses:
  - {name: kserve-container}
  desiredReplicas: 1
  observedGeneration: 1
---
apiVersion: serving.knative.dev/v1
kind: Revision
metadata:
  annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/min-scale: '1', ingressctl.dev/rollout: '{
      compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight: 50, pause: 2s}, {weight: 100}]}', ingressctl.dev/rollout-stamp: a4883a0fb7fce88f,
    internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/v4', serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager',
    serving.knative.dev/routes: iris-predictor, serving.knative.dev/routingStateModified: '2027-01-01T22:13:05Z'}
  creationTimestamp: '2027-01-01T22:13:06Z'
  generation: 1
  labels: {component: predictor, serving.knative.dev/configuration: iris-predictor, serving.knative.dev/configurationGeneration: '4',
    serving.knative.dev/configurationUID: bd8253ce-c181-4bf6-823c-a78a19f069cd, serving.knative.dev/routingState: active,
    serving.knative.dev/service: iris-predictor, serving.knative.dev/serviceUID: 205ae2ef-35d8-412c-b6ca-5f1bef9838d7, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor-00004
  namespace: anever
  ownerReferences:
  - {apiVersion: serving.knative.dev/v1, blockOwnerDeletion: true, controller: true, kind: Configuration, name: iris-predictor,
    uid: bd8253ce-c181-4bf6-823c-a78a19f069cd}
  uid: 67cb6758-b1c4-4d22-a351-074a38723ef8
spec:
  containerConcurrency: 0
  containers:
  - command: [python3, -S, -c, "\"\"\"A model named by the end of its storageUri, which it returns in X-Model. With --predictor_host,\
        \ a transformer.\n\nWords in a model's name: `bad` answers 3 of 150 rows differently, `crash` exits at once, `loadN`\
        \ loads for N seconds, and\n`wide` takes two features instead of one. Live requests have values above 1000, and samples\
        \ do not: `flaky` fails 30% of\nthe live ones, `hang` never answers them, and `dies` exits at the 15th and never starts\
        \ again.\nA `wide` transformer adds the second feature, and a `bad` one changes the answers.\n\"\"\"\nimport http.server\
        \ as s, itertools, json, os, re, signal, sys, threading, time, urllib.request as u\nname = os.environ.get(\"URI\"\
        , \"t\").rsplit(\"/\", 1)[-1] + os.environ.get(\"SUFFIX\", \"\")\nhost = sys.argv[sys.argv.index(\"--predictor_host\"\
        ) + 1] if \"--predictor_host\" in sys.argv else \"\"\nlive, grave = itertools.count(1), os.path.expanduser(\"~/died\"\
        )\nif \"crash\" in name or os.path.exists(grave): sys.exit(\"the model cannot be loaded\")\nclass H(s.BaseHTTPRequestHandler):\n\
        \    protocol_version, wbufsize = \"HTTP/1.1\", -1\n    def log_message(self, *_): pass\n    def reply(self, status,\
        \ body, model=name):\n        self.send_response(status); self.send_header(\"Content-Length\", len(body)); self.send_header(\"\
        X-Model\", model)\n        self.send_header(\"Content-Type\", \"application/json\"); self.end_headers(); self.wfile.write(body)\n\
        \    def do_GET(self): self.reply(200, b\"{}\")\n    def do_POST(self):\n        rows = json.loads(self.rfile.read(int(self.headers[\"\
        Content-Length\"])))[\"instances\"]\n        if host:\n            rows = [[row[0] + (\"bad\" in name)] + [0] * (\"\
        wide\" in name) for row in rows]\n            try: answer = u.urlopen(\"http://\" + host + self.path, json.dumps({\"\
        instances\": rows}).encode(), 30)\n            except u.HTTPError as error: return self.reply(error.code, name.encode()\
        \ + b\":\" + error.read())\n            except Exception as error: return self.reply(502, str(error).encode())\n \
        \           return self.reply(200, answer.read(), name + \":\" + answer.headers[\"X-Model\"])\n        if len(rows[0])\
        \ != 1 + (\"wide\" in name): return self.reply(500, name.encode() + b\" wrong features\")\n        if rows[0][0] >\
        \ 1000:\n            count = next(live)\n            if \"flaky\" in name and count % 10 in (2, 5, 8): return self.reply(500,\
        \ name.encode())\n            if \"hang\" in name: time.sleep(900)\n            if \"dies\" in name and count == 15:\
        \ open(grave, \"w\").close(); os._exit(137)\n        self.reply(200, json.dumps({\"predictions\": [(x + (\"bad\" in\
        \ name and x % 50 == 7)) % 3 for x, *_ in rows]}).encode())\nsignal.signal(signal.SIGTERM, lambda *_: threading.Timer(3,\
        \ os._exit, [0]).start())\ntime.sleep(int((re.findall(\"load([0-9]+)\", name) or [0])[0]))\ns.ThreadingHTTPServer.request_queue_size\
        \ = 128\ns.ThreadingHTTPServer((\"\", 8080), H).serve_forever()\n"]
    env:
    - {name: SUFFIX}
    - name: URI
      valueFrom:
        fieldRef: {fieldPath: 'metadata.annotations[''internal.serving.kserve.io/storage-initializer-sourceuri'']'}
    - {name: INFERENCE_SERVICE_NAME, value: iris}
    image: echo
    name: kserve-container
    readinessProbe:
      successThreshold: 1
      tcpSocket: {port: 0}
    resources:
      limits: {cpu: '100'}
      requests: {cpu: '100'}
  enableServiceLinks: false
  timeoutSeconds: 300
status:
  actualReplicas: 0
  conditions:
  - {lastTransitionTime: '2027-01-01T22:13:08Z', message: Requests to the target are being buffered as resources are provisioned.,
    reason: Queued, severity: Info, status: Unknown, type: Active}
  - {lastTransitionTime: '2027-01-01T22:13:06Z', status: Unknown, type: ContainerHealthy}
  - {lastTransitionTime: '2027-01-01T22:13:08Z', message: '0/1 nodes are available: 1 Insufficient cpu.', reason: Unschedulable,
    status: 'False', type: Ready}
  - {lastTransitionTime: '2027-01-01T22:13:08Z', message: '0/1 nodes are available: 1 Insufficient cpu.', reason: Unschedulable,
    status: 'False', type: ResourcesAvailable}
  containerStatuses:
  - {name: kserve-container}
  desiredReplicas: 1
  observedGeneration: 1
