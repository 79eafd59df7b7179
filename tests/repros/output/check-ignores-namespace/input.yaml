apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  annotations: {ingressctl.dev/rollout: '{ compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight:
      50, pause: 2s}, {weight: 100}]}', modelFormat: sklearn}
  creationTimestamp: '2027-01-01T22:10:49Z'
  finalizers: [inferenceservice.finalizers]
  generation: 2
  name: iris
  namespace: anever
  uid: 0f35b0e5-bc79-4c9b-9ff7-bc6ac5aacea0
spec:
  predictor:
    annotations: {ingressctl.dev/rollout-stamp: 5573efe00a1607a9}
    canaryTrafficPercent: 0
    model:
      modelFormat: {name: sklearn}
      name: ''
      resources: {}
      storageUri: gs://models/iris/crash2
status:
  address: {url: 'http://iris.anever.svc.cluster.local'}
  annotations: {ingressctl.dev/reconciling: the canary has not passed its comparison yet, ingressctl.dev/rollout-models: '{"accepted":["b7264f194925e74e"],"suffixes":[".7179996993ed6a3e"]}',
    ingressctl.dev/rollout-progress: '{"canary":"predictor","phase":"Progressing","step":1,"steps":3,"weight":0,"message":"waiting
      for the latest revision to become ready","revision":"29416e6aab70c526","held":true,"comparison":{"result":"Pending"},"model":"b7264f194925e74e","modelSuffix":".b253a72568441800","kserve":{"stamp":"5573efe00a1607a9","revision":"iris-predictor-00002","source":"19de5bd9d9242147.9b7cd8e7a334fa4a"}}'}
  components:
    predictor:
      address: {url: 'http://iris-predictor.anever.svc.cluster.local'}
      latestCreatedRevision: iris-predictor-00002
      latestReadyRevision: iris-predictor-00001
      latestRolledoutRevision: iris-predictor-00001
      traffic:
      - {latestRevision: true, percent: 0, revisionName: iris-predictor-00001}
      - {latestRevision: false, percent: 100, revisionName: iris-predictor-00001, tag: prev, url: 'http://prev-iris-predictor-anever.example.com'}
      url: http://iris-predictor-anever.example.com
  conditions:
  - {lastTransitionTime: '2027-01-01T22:11:25Z', status: 'True', type: IngressReady}
  - {lastTransitionTime: '2027-01-01T22:11:25Z', reason: PredictorConfigurationReady not ready, severity: Info, status: 'False',
    type: LatestDeploymentReady}
  - {lastTransitionTime: '2027-01-01T22:11:25Z', message: 'Revision "iris-predictor-00002" failed with message: Container
      failed with: the model cannot be loaded

      .', reason: RevisionFailed, severity: Info, status: 'False', type: PredictorConfigurationReady}
  - {lastTransitionTime: '2027-01-01T22:11:25Z', message: 'Revision "iris-predictor-00002" failed with message: Container
      failed with: the model cannot be loaded

      .', reason: RevisionFailed, status: 'False', type: PredictorReady}
  - {lastTransitionTime: '2027-01-01T22:11:03Z', severity: Info, status: 'True', type: PredictorRouteReady}
  - {lastTransitionTime: '2027-01-01T22:11:25Z', message: 'Revision "iris-predictor-00002" failed with message: Container
      failed with: the model cannot be loaded

      .', reason: RevisionFailed, status: 'False', type: Ready}
  - {lastTransitionTime: '2027-01-01T22:11:03Z', severity: Info, status: 'True', type: RoutesReady}
  - {lastTransitionTime: '2027-01-01T22:10:49Z', severity: Info, status: 'False', type: Stopped}
  deploymentMode: Knative
  modelStatus:
    copies: {failedCopies: 0}
    lastFailureInfo: {exitCode: 1, message: 'the model cannot be loaded

        ', reason: ModelLoadFailed}
    states: {activeModelState: Loaded, targetModelState: FailedToLoad}
    transitionStatus: BlockedByFailedLoad
  observedGeneration: 3
  servingRuntimeName: plain
  url: http://iris-anever.example.com
---
apiVersion: serving.kserve.io/v1beta1
kind: InferenceService
metadata:
  annotations: {ingressctl.dev/rollout: '{ compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight:
      50, pause: 2s}, {weight: 100}]}', modelFormat: sklearn}
  creationTimestamp: '2027-01-01T22:10:50Z'
  finalizers: [inferenceservice.finalizers]
  generation: 2
  name: iris
  namespace: apair
  uid: 469d9f43-38e9-4d93-ae9c-5bc92962d35a
spec:
  predictor:
    annotations: {ingressctl.dev/rollout-stamp: 28bc9482c3d4f0f2}
    canaryTrafficPercent: 0
    model:
      modelFormat: {name: sklearn}
      name: ''
      resources: {}
      storageUri: gs://models/iris/v2-wide
  transformer:
    containers:
    - command: [python3, -S, -c, "\"\"\"A model named by the end of its storageUri, which it returns in X-Model. With --predictor_host,\
          \ a transformer.\n\nWords in a model's name: `bad` answers 3 of 150 rows differently, `crash` exits at once, `loadN`\
          \ loads for N seconds, and\n`wide` takes two features instead of one. Live requests have values above 1000, and\
          \ samples do not: `flaky` fails 30% of\nthe live ones, `hang` never answers them, and `dies` exits at the 15th and\
          \ never starts again.\nA `wide` transformer adds the second feature, and a `bad` one changes the answers.\n\"\"\"\
          \nimport http.server as s, itertools, json, os, re, signal, sys, threading, time, urllib.request as u\nname = os.environ.get(\"\
          URI\", \"t\").rsplit(\"/\", 1)[-1] + os.environ.get(\"SUFFIX\", \"\")\nhost = sys.argv[sys.argv.index(\"--predictor_host\"\
          ) + 1] if \"--predictor_host\" in sys.argv else \"\"\nlive, grave = itertools.count(1), os.path.expanduser(\"~/died\"\
          )\nif \"crash\" in name or os.path.exists(grave): sys.exit(\"the model cannot be loaded\")\nclass H(s.BaseHTTPRequestHandler):\n\
          \    protocol_version, wbufsize = \"HTTP/1.1\", -1\n    def log_message(self, *_): pass\n    def reply(self, status,\
          \ body, model=name):\n        self.send_response(status); self.send_header(\"Content-Length\", len(body)); self.send_header(\"\
          X-Model\", model)\n        self.send_header(\"Content-Type\", \"application/json\"); self.end_headers(); self.wfile.write(body)\n\
          \    def do_GET(self): self.reply(200, b\"{}\")\n    def do_POST(self):\n        rows = json.loads(self.rfile.read(int(self.headers[\"\
          Content-Length\"])))[\"instances\"]\n        if host:\n            rows = [[row[0] + (\"bad\" in name)] + [0] *\
          \ (\"wide\" in name) for row in rows]\n            try: answer = u.urlopen(\"http://\" + host + self.path, json.dumps({\"\
          instances\": rows}).encode(), 30)\n            except u.HTTPError as error: return self.reply(error.code, name.encode()\
          \ + b\":\" + error.read())\n            except Exception as error: return self.reply(502, str(error).encode())\n\
          \            return self.reply(200, answer.read(), name + \":\" + answer.headers[\"X-Model\"])\n        if len(rows[0])\
          \ != 1 + (\"wide\" in name): return self.reply(500, name.encode() + b\" wrong features\")\n        if rows[0][0]\
          \ > 1000:\n            count = next(live)\n            if \"flaky\" in name and count % 10 in (2, 5, 8): return\
          \ self.reply(500, name.encode())\n            if \"hang\" in name: time.sleep(900)\n            if \"dies\" in name\
          \ and count == 15: open(grave, \"w\").close(); os._exit(137)\n        self.reply(200, json.dumps({\"predictions\"\
          : [(x + (\"bad\" in name and x % 50 == 7)) % 3 for x, *_ in rows]}).encode())\nsignal.signal(signal.SIGTERM, lambda\
          \ *_: threading.Timer(3, os._exit, [0]).start())\ntime.sleep(int((re.findall(\"load([0-9]+)\", name) or [0])[0]))\n\
          s.ThreadingHTTPServer.request_queue_size = 128\ns.ThreadingHTTPServer((\"\", 8080), H).serve_forever()\n"]
      env:
      - {name: URI, value: t2-wide}
      image: echo
      name: kserve-container
      resources:
        limits: {cpu: '1', memory: 2Gi}
        requests: {cpu: '1', memory: 2Gi}
status:
  address: {url: 'http://iris.apair.svc.cluster.local'}
  annotations: {ingressctl.dev/rollout-models: '{"accepted":["b7264f194925e74e"],"rejected":[{"model":"b7264f194925e74e","attempt":1,"reason":"comparison
      failed: 50 of 50 requests failed only on the canary (status 500); the limit is 0%; first at requests.jsonl:1 (status),
      requests.jsonl:2 (status), requests.jsonl:3 (status)"}],"suffixes":[".7179996993ed6a3e",".d414ec2e520e3c08"]}', ingressctl.dev/rollout-progress: '{"canary":"predictor","phase":"RolledBack","step":1,"steps":3,"weight":0,"message":"comparison
      failed: 50 of 50 requests failed only on the canary (status 500); the limit is 0%; first at requests.jsonl:1 (status),
      requests.jsonl:2 (status), requests.jsonl:3 (status)","revision":"526a1f22367bd8a7","held":true,"checkedAt":"2027-01-01T22:11:52.097298Z","comparison":{"result":"Failed","summary":"50
      of 50 requests failed only on the canary (status 500); the limit is 0%; first at requests.jsonl:1 (status), requests.jsonl:2
      (status), requests.jsonl:3 (status)"},"model":"b7264f194925e74e","modelSuffix":".d414ec2e520e3c08","kserve":{"stamp":"28bc9482c3d4f0f2","revision":"iris-predictor-00002","source":"a0f387f1e4db338d.3dd1c28f9450a0e5"}}',
    ingressctl.dev/stalled: 'the new model of predictor was rolled back: comparison failed: 50 of 50 requests failed only
      on the canary (status 500); the limit is 0%; first at requests.jsonl:1 (status), requests.jsonl:2 (status), requests.jsonl:3
      (status)'}
  components:
    predictor:
      address: {url: 'http://iris-predictor.apair.svc.cluster.local'}
      latestCreatedRevision: iris-predictor-00002
      latestReadyRevision: iris-predictor-00002
      latestRolledoutRevision: iris-predictor-00001
      traffic:
      - {latestRevision: true, percent: 0, revisionName: iris-predictor-00002}
      - {latestRevision: false, percent: 100, revisionName: iris-predictor-00001, tag: prev, url: 'http://prev-iris-predictor-apair.example.com'}
      url: http://iris-predictor-apair.example.com
    transformer:
      address: {url: 'http://iris-transformer.apair.svc.cluster.local'}
      latestCreatedRevision: iris-transformer-00002
      latestReadyRevision: iris-transformer-00002
      latestRolledoutRevision: iris-transformer-00002
      previousRolledoutRevision: iris-transformer-00001
      traffic:
      - {latestRevision: true, percent: 100, revisionName: iris-transformer-00002}
      url: http://iris-transformer-apair.example.com
  conditions:
  - {lastTransitionTime: '2027-01-01T22:11:08Z', status: 'True', type: IngressReady}
  - {lastTransitionTime: '2027-01-01T22:11:08Z', severity: Info, status: 'True', type: LatestDeploymentReady}
  - {lastTransitionTime: '2027-01-01T22:11:07Z', severity: Info, status: 'True', type: PredictorConfigurationReady}
  - {lastTransitionTime: '2027-01-01T22:11:07Z', status: 'True', type: PredictorReady}
  - {lastTransitionTime: '2027-01-01T22:11:07Z', severity: Info, status: 'True', type: PredictorRouteReady}
  - {lastTransitionTime: '2027-01-01T22:11:08Z', status: 'True', type: Ready}
  - {lastTransitionTime: '2027-01-01T22:11:08Z', severity: Info, status: 'True', type: RoutesReady}
  - {lastTransitionTime: '2027-01-01T22:10:56Z', severity: Info, status: 'False', type: Stopped}
  - {lastTransitionTime: '2027-01-01T22:11:08Z', severity: Info, status: 'True', type: TransformerConfigurationReady}
  - {lastTransitionTime: '2027-01-01T22:11:08Z', severity: Info, status: 'True', type: TransformerReady}
  - {lastTransitionTime: '2027-01-01T22:11:08Z', severity: Info, status: 'True', type: TransformerRouteReady}
  deploymentMode: Knative
  modelStatus:
    copies: {failedCopies: 0, totalCopies: 1}
    states: {activeModelState: Loaded, targetModelState: Loaded}
    transitionStatus: UpToDate
  observedGeneration: 2
  servingRuntimeName: plain
  url: http://iris-apair.example.com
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
apiVersion: serving.kserve.io/v1alpha1
kind: ServingRuntime
metadata:
  annotations: {}
  creationTimestamp: '2027-01-01T22:10:47Z'
  generation: 1
  name: plain
  namespace: apair
  uid: aabb8616-c237-4b6c-ab2e-b46b5e2e8c88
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
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  annotations: {serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager', serving.knative.dev/lastModifier: 'system:serviceaccount:kserve:kserve-controller-manager'}
  creationTimestamp: '2027-01-01T22:10:49Z'
  generation: 3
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
        ingressctl.dev/rollout-stamp: 5573efe00a1607a9, internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/crash2'}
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
        resources: {}
      enableServiceLinks: false
      timeoutSeconds: 300
  traffic:
  - {latestRevision: true, percent: 0}
  - {latestRevision: false, percent: 100, revisionName: iris-predictor-00001, tag: prev}
status:
  address: {url: 'http://iris-predictor.anever.svc.cluster.local'}
  conditions:
  - {lastTransitionTime: '2027-01-01T22:11:22Z', message: 'Revision "iris-predictor-00002" failed with message: Container
      failed with: the model cannot be loaded

      .', reason: RevisionFailed, status: 'False', type: ConfigurationsReady}
  - {lastTransitionTime: '2027-01-01T22:11:22Z', message: 'Revision "iris-predictor-00002" failed with message: Container
      failed with: the model cannot be loaded

      .', reason: RevisionFailed, status: 'False', type: Ready}
  - {lastTransitionTime: '2027-01-01T22:11:12Z', status: 'True', type: RoutesReady}
  latestCreatedRevisionName: iris-predictor-00002
  latestReadyRevisionName: iris-predictor-00001
  observedGeneration: 3
  traffic:
  - {latestRevision: true, percent: 0, revisionName: iris-predictor-00001}
  - {latestRevision: false, percent: 100, revisionName: iris-predictor-00001, tag: prev, url: 'http://prev-iris-predictor-anever.example.com'}
  url: http://iris-predictor-anever.example.com
---
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  annotations: {serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager', serving.knative.dev/lastModifier: 'system:serviceaccount:kserve:kserve-controller-manager'}
  creationTimestamp: '2027-01-01T22:10:56Z'
  generation: 3
  labels: {component: predictor, serving.kserve.io/inferenceservice: iris}
  name: iris-predictor
  namespace: apair
  ownerReferences:
  - {apiVersion: serving.kserve.io/v1beta1, blockOwnerDeletion: true, controller: true, kind: InferenceService, name: iris,
    uid: 469d9f43-38e9-4d93-ae9c-5bc92962d35a}
  uid: 85d82a94-668f-4639-9487-95a9a8faba10
spec:
  template:
    metadata:
      annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/min-scale: '1', ingressctl.dev/rollout: '{
          compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight: 50, pause: 2s}, {weight: 100}]}',
        ingressctl.dev/rollout-stamp: 28bc9482c3d4f0f2, internal.serving.kserve.io/storage-initializer-sourceuri: 'gs://models/iris/v2-wide'}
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
        resources: {}
      enableServiceLinks: false
      timeoutSeconds: 300
  traffic:
  - {latestRevision: true, percent: 0}
  - {latestRevision: false, percent: 100, revisionName: iris-predictor-00001, tag: prev}
status:
  address: {url: 'http://iris-predictor.apair.svc.cluster.local'}
  conditions:
  - {lastTransitionTime: '2027-01-01T22:11:45Z', status: 'True', type: ConfigurationsReady}
  - {lastTransitionTime: '2027-01-01T22:11:46Z', status: 'True', type: Ready}
  - {lastTransitionTime: '2027-01-01T22:11:46Z', status: 'True', type: RoutesReady}
  latestCreatedRevisionName: iris-predictor-00002
  latestReadyRevisionName: iris-predictor-00002
  observedGeneration: 3
  traffic:
  - {latestRevision: true, percent: 0, revisionName: iris-predictor-00002}
  - {latestRevision: false, percent: 100, revisionName: iris-predictor-00001, tag: prev, url: 'http://prev-iris-predictor-apair.example.com'}
  url: http://iris-predictor-apair.example.com
---
apiVersion: serving.knative.dev/v1
kind: Service
metadata:
  annotations: {serving.knative.dev/creator: 'system:serviceaccount:kserve:kserve-controller-manager', serving.knative.dev/lastModifier: 'system:serviceaccount:kserve:kserve-controller-manager'}
  creationTimestamp: '2027-01-01T22:10:56Z'
  generation: 2
  labels: {component: transformer, serving.kserve.io/inferenceservice: iris}
  name: iris-transformer
  namespace: apair
  ownerReferences:
  - {apiVersion: serving.kserve.io/v1beta1, blockOwnerDeletion: true, controller: true, kind: InferenceService, name: iris,
    uid: 469d9f43-38e9-4d93-ae9c-5bc92962d35a}
  uid: f232f71b-b4df-422f-9e38-1dc5be783f52
spec:
  template:
    metadata:
      annotations: {autoscaling.knative.dev/class: kpa.autoscaling.knative.dev, autoscaling.knative.dev/min-scale: '1', ingressctl.dev/rollout: '{
          compare: { configMap: iris-requests}, steps: [{weight: 10, pause: 2s}, {weight: 50, pause: 2s}, {weight: 100}]}'}
      labels: {component: transformer, serving.kserve.io/inferenceservice: iris}
    spec:
      containerConcurrency: 0
      containers:
      - args: [--model_name, iris, --predictor_host, iris-predictor.apair, --http_port, '8080']
        command: [python3, -S, -c, "\"\"\"A model named by the end of its storageUri, which it returns in X-Model. With --predictor_host,\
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
        - {name: URI, value: t2-wide}
        - {name: INFERENCE_SERVICE_NAME, value: iris}
        image: echo
        name: kserve-container
        readinessProbe:
          successThreshold: 1
          tcpSocket: {port: 0}
        resources:
          limits: {cpu: '1', memory: 2Gi}
          requests: {cpu: '1', memory: 2Gi}
      enableServiceLinks: false
      timeoutSeconds: 300
  traffic:
  - {latestRevision: true, percent: 100}
status:
  address: {url: 'http://iris-transformer.apair.svc.cluster.local'}
  conditions:
  - {lastTransitionTime: '2027-01-01T22:11:45Z', status: 'True', type: ConfigurationsReady}
  - {lastTransitionTime: '2027-01-01T22:11:48Z', status: 'True', type: Ready}
  - {lastTransitionTime: '2027-01-01T22:11:48Z', status: 'True', type: RoutesReady}
  latestCreatedRevisionName: iris-transformer-00002
  latestReadyRevisionName: iris-transformer-00002
  observedGeneration: 2
  traffic:
  - {latestRevision: true, percent: 100, revisionName: iris-transformer-00002}
  url: http://iris-transformer-apair.example.com
