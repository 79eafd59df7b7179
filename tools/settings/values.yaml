# The `value` with which each setting is tried, and the other settings that it is `given`.
# A key is WHERE, a colon and glob patterns. Where entries overlap, the later one takes precedence.

# The ingress key
"ingress:enableGatewayApi": {value: true, given: {"ingress:provider": {}}}
"ingress:kserveIngressGateway ingressGateway localGateway": {value: edge/other}
"ingress:localGatewayService knativeLocalGatewayService": {value: other.edge.svc.cluster.local}
"ingress:ingressDomain": {value: example.org}
"ingress:additionalIngressDomains": {value: [example.org]}
"ingress:ingressClassName": {value: other}
"ingress:httpProxyClassName": {value: other}
"ingress:domainTemplate": {value: "{{ .Name }}.{{ .Namespace }}.{{ .IngressDomain }}"}
"ingress:urlScheme": {value: https}
"ingress:pathTemplate": {value: &path "/serving/{{ .Namespace }}/{{ .Name }}"}
"ingress:pathTemplateHosts": {value: [api.example.org], given: {"ingress:pathTemplate": *path}}
"ingress:disable*": {value: true}
"ingress:httpsRedirect": {value: true, given: {"ingress:ingressTLSSecretName": site}}
"ingress:ingressGateways":
  value: [edge/staff]
  given: {"annotation:serving.kserve.io/ingress-gateways": edge/staff}
"ingress:httpRoutePathMatchType": {value: PathPrefix}
"ingress:gatewayImplementation": {value: gke}
"ingress:ingressTLSSecretName": {value: site}
"ingress:ingressAnnotations": {value: {example.com/team: lab}}
"ingress:provider": {value: {Standard: {Standard: traefik}, Knative: {Knative: traefik}}}
"ingress:gatewayCertificates": {value: [edge/site]}
"ingress:cors": {value: {allowOrigins: ["https://app.example.com"]}}
"ingress:tenants": {value: [{namespaces: [lab], hostSuffixes: [example.org]}]}
"ingress:jwtKeyServers":
  value: ["https://sso.example.com/"]
  given:
    "annotation:ingressctl.dev/jwt": '{"issuer": "sso", "audiences": ["iris"], "jwksUri": "https://sso.example.com/keys"}'
    "ingress:secondHop": &hop ingressctl/gateway
"ingress:model*":
  given: &model-host
    "annotation:ingressctl.dev/models": llama
    "ingress:modelHost": models.example.com
    "ingress:secondHop": *hop
"ingress:modelHost": {value: llm.example.com}
"ingress:modelMaxRequestMiB": {value: 32}
"ingress:modelExtraPaths": {value: [/tokenize]}
"ingress:additionalProviders": {value: [istio, gateway_api]}
"ingress:secondHop": {value: *hop, given: {"annotation:ingressctl.dev/api-keys": keys}}
"ingress:enableLLMInferenceServiceTLS": {value: true}
"ingress:modelBasedRoutingHeaderName": {value: X-Model}
"ingress:modelBasedRoutingMode": {value: disabled}
"ingress:loraModelRoutingStrategy": {value: regex}
"ingress:routeRuleNaming": {value: unique}

# Workloads
"deploy:defaultDeploymentMode": {value: {Standard: Knative, Knative: Standard}}
"deploy:deploymentRolloutStrategy": {value: {defaultRollout: {maxSurge: "3", maxUnavailable: "1"}}}
"service:serviceClusterIPNone": {value: true}
"inferenceService:service*": {value: [example.com/team]}
"inferenceService:serviceAnnotation*": {given: {"annotation:example.com/team": lab}}
"inferenceService:serviceLabel*": {given: {"label:example.com/team": lab}}
"inferenceService:resource":
  value: {cpuLimit: "3"}
  given: {"spec:transformer": {transformer: {containers: [{name: kserve-container, image: t}]}}}
"security:autoMountServiceAccountToken": {value: false}
"explainers:art":
  value: {image: registry.example.com/art}
  given: {"spec:explainer": {explainer: {art: {type: SquareAttack}}}}
"autoscaler:*":
  value: "77"
  given: &keda
    "annotation:serving.kserve.io/autoscalerClass": {Standard: keda, Knative: hpa}
    "spec:metrics":
      predictor:
        autoScaling:
          metrics:
          - type: PodMetric
            podmetric:
              metric: {backend: opentelemetry, metricNames: [load], query: load}
              target: {type: Value, value: "4"}
"opentelemetryCollector:*": {given: *keda}
"opentelemetryCollector:scrapeInterval": {value: 9s}
"opentelemetryCollector:*Endpoint": {value: "otel.example.svc:4317"}
"opentelemetryCollector:resource": {value: {cpuLimit: "3"}}
"router:*":
  given:
    "object:graph":
      apiVersion: serving.kserve.io/v1alpha1
      kind: InferenceGraph
      metadata: {name: flow, namespace: lab}
      spec: {nodes: {root: {routerType: Sequence, steps: [{serviceName: iris}]}}}
"router:headers": {value: {propagate: [X-Trace]}}
"router:imagePullPolicy": {value: Always}
"router:imagePullSecrets command": {value: [other]}
"router:graphSource": {value: ConfigMap}

# Containers that ingressctl or its pod webhook adds
"*:image": {value: "registry.example.com/other:1"}
"*:cpuRequest cpuModelcar": {value: 200m}
"*:cpuLimit": {value: "3"}
"*:memoryRequest memoryModelcar": {value: 200Mi}
"*:memoryLimit": {value: 3Gi}
"storageInitializer:caBundleConfigMapName": {value: roots}
"storageInitializer:caBundleVolumeMountPath":
  value: /roots
  given:
    "storageInitializer:caBundleConfigMapName": roots
    "object:roots": {apiVersion: v1, kind: ConfigMap, metadata: {name: roots, namespace: kserve}, data: {cabundle.crt: x}}
"storageInitializer:*Modelcar oci*":
  given: {"spec:oci": {predictor: {model: {storageUri: "oci://registry.example.com/iris:1"}}}}
"storageInitializer:enableModelcar": {value: false}
"storageInitializer:ociModelMode": {value: native}
"storageInitializer:ociInsecureRegistry": {value: true, given: {"storageInitializer:ociModelMode": fetch}}
"storageInitializer:uidModelcar": {value: 2000}
"storageInitializer:modelVolumeSource": {value: {emptyDir: {medium: Memory}}}
"agent:*": {given: &logger {"spec:logger": {predictor: {logger: {mode: all}}}}}
"logger:*": {given: *logger}
"logger:defaultUrl": {value: "http://sink.lab"}
"logger:caBundle": {value: roots}
"logger:caCertFile": {value: roots.pem}
"logger:tlsSkipVerify": {value: true}
"logger:storage": {value: {path: /logs}}
"batcher:*": {given: {"spec:batcher": {predictor: {batcher: {timeout: 5}}}}}
"batcher:max*": {value: "7"}
"credentials:*":
  given: &secret
    "annotation:serving.kserve.io/storageSecretName": store
    "object:store": &store
      apiVersion: v1
      kind: Secret
      metadata: {name: store, namespace: lab}
      data: {AWS_ACCESS_KEY_ID: eA==, AWS_SECRET_ACCESS_KEY: eA==}
"credentials:storageSpecSecretName":
  value: store
  given:
    "annotation:serving.kserve.io/storageSecretName": ""
    "spec:storage": {predictor: {model: {storageUri: null, storage: {key: AWS_ACCESS_KEY_ID, path: iris}}}}
"credentials:storageSecretNameAnnotation": {value: example.com/secret}
"credentials:s3": {value: {s3Endpoint: s3.example.com}}
"credentials:gcs":
  value: {gcsCredentialFileName: key.json}
  given: {"object:store": {<<: *store, data: {key.json: eA==}}}
"metricsAggregator:*": {value: "true"}

# Knative's ConfigMaps
"config-domain:example.org": {value: "selector: {team: lab}", given: {"label:team": lab}}
"config-istio:*": {value: "[{name: other, namespace: edge, service: other.edge.svc.cluster.local}]"}
"config-gateway:*":
  value: "[{class: istio, gateway: edge/other, service: edge/other}]"
  given: {"config-network:ingress-class": gateway-api.ingress.networking.knative.dev}
"config-network:*-tls auto-tls autoTLS mesh-compatibility-mode": {value: Enabled}
"config-network:autocreate* enable-* internal-encryption": {value: "true"}
"config-network:http-protocol httpProtocol": {value: Redirected}
"config-network:certificate?class": {value: other, given: {"config-network:external-domain-tls": Enabled}}
"config-network:default-external-scheme defaultExternalScheme": {value: https}
"config-network:domain*": {value: "{{.Name}}-{{.Namespace}}.{{.Domain}}"}
"config-network:tag*":
  value: "{{.Name}}-{{.Tag}}"
  given: &tags {"annotation:serving.kserve.io/enable-tag-routing": "true"}
"config-network:ingress?class": {value: gateway-api.ingress.networking.knative.dev}
"config-network:rollout*": {value: "60"}
"config-network:namespace-wildcard-cert-selector": {value: "{}"}
"config-defaults:*": {value: "7"}
"config-defaults:*-template": {value: other}
"config-defaults:allow-*": {value: "false"}
"config-defaults:enable-service-links": {value: "true"}
"config-defaults:max-revision-timeout-seconds": {value: "700", given: {"spec:timeout": {predictor: {timeout: 650}}}}
"config-defaults:container-concurrency-max-limit": {given: {"spec:limit": {predictor: {containerConcurrency: 9}}}}
"config-features:*": {value: enabled}
"config-features:kubernetes.*":
  given:
    "config-features:autodetect-http2": disabled
    "spec:pod":
      predictor:
        affinity: {nodeAffinity: {}}
        dnsConfig: {nameservers: [192.0.2.1]}
        dnsPolicy: Default
        hostAliases: [{ip: 192.0.2.1, hostnames: [store]}]
        hostIPC: true
        hostNetwork: true
        hostPID: true
        initContainers: [{name: prepare, image: p}]
        nodeSelector: {pool: gpu}
        priorityClassName: high
        runtimeClassName: gvisor
        schedulerName: other
        securityContext: {runAsUser: 1000}
        shareProcessNamespace: true
        tolerations: [{operator: Exists}]
        topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]
"config-deployment:*": {value: "7"}
"config-deployment:progress-deadline digest-resolution-timeout": {value: 77s}
"config-deployment:default-affinity-type": {value: none}
"config-deployment:pod-is-always-schedulable": {value: "true"}
"config-deployment:runtime-class-name": {value: "gvisor: {}"}
"config-deployment:queue-sidecar-tls-m??-version": {value: "1.3"}
"config-gc:*": {value: "77"}
"config-gc:retain-*": {value: 77h}
"config-autoscaler:*": {value: "7"}
"config-autoscaler:*window *period *delay": {value: 77s}
"config-autoscaler:enable-scale-to-zero": {value: "false"}
"config-autoscaler:allow-zero-initial-scale": {value: "true"}
"config-autoscaler:panic-threshold-percentage": {value: "300"}
"config-autoscaler:max-scale-limit": {given: {"config-autoscaler:max-scale": "5", "spec:max": {predictor: {maxReplicas: 9}}}}
"config-autoscaler:pod-autoscaler-class": {value: hpa.autoscaling.knative.dev}

# Labels and annotations
"label:*": {value: cluster-local}
"annotation:ingressctl.dev/model*": {given: {"ingress:modelHost": models.example.com, "ingress:secondHop": *hop}}
"annotation:ingressctl.dev/model-*": {given: *model-host}
"annotation:ingressctl.dev/*limit ingressctl.dev/protect-in-cluster": {given: {"ingress:secondHop": *hop}}
"annotation:ingressctl.dev/client-rate-limit ingressctl.dev/protect-in-cluster":
  given: {"annotation:ingressctl.dev/api-keys": keys}
"annotation:ingressctl.dev/rollout ingressctl.dev/mirror ingressctl.dev/sticky-* ingressctl.dev/split-in-cluster ingressctl.dev/weights":
  given: &canary
    "spec:canary":
      Knative: {}
      Standard:
        canary:
        - trafficPercent: 20
          predictor: {name: blue, model: {modelFormat: {name: sklearn}, storageUri: "s3://models/blue"}}
"annotation:ingressctl.dev/sticky-seconds": {value: "60", given: {"annotation:ingressctl.dev/sticky-cookie": variant}}
"annotation:ingressctl.dev/tag-header": {given: *tags}
"annotation:*.knative.dev/*":
  value: "7"
"annotation:autoscaling.knative.dev/class": {value: hpa.autoscaling.knative.dev}
"annotation:autoscaling.knative.dev/metric": {value: rps}
"annotation:autoscaling.knative.dev/metric?*": {value: weightedExponential}
"annotation:autoscaling.knative.dev/panic*hreshold*": {value: "300"}
"annotation:autoscaling.knative.dev/*indow autoscaling.knative.dev/scale* serving.knative.dev/*ion serving.knative.dev/progress-deadline": {value: 77s}
"annotation:ingressctl.dev/waive-ingress-protection":
  given: {"annotation:nginx.ingress.kubernetes.io/auth-url": "https://login.example.com"}
"annotation:features.knative.dev/*": {value: Enabled}
"annotation:networking.knative.dev/disable* serving.knative.dev/no-gc": {value: "true"}
"annotation:networking.knative.dev/http*": {value: redirected}
"annotation:networking.knative.dev/ingress*": {value: gateway-api.ingress.networking.knative.dev}
"annotation:networking.knative.dev/cert* networking.knative.dev/disable*":
  given: {"config-network:external-domain-tls": Enabled}
"annotation:prometheus.kserve.io/*":
  value: "9090"
  given:
    "annotation:serving.kserve.io/enable-prometheus-scraping": "true"
    "annotation:serving.kserve.io/enable-metric-aggregation": "true"
"annotation:features.knative.dev/queueproxy-podinfo": {given: {"config-features:queueproxy.mount-podinfo": allowed}}
"annotation:queue.sidecar.*ercentage":
  given: {"spec:resources": {predictor: {model: {resources: {requests: {cpu: "1"}, limits: {cpu: "1"}}}}}}
"annotation:serving.kserve.io/*": {value: "true"}
"annotation:storage.kserve.io/readonly":
  value: "false"
  given: {"spec:pvc": {predictor: {model: {storageUri: "pvc://models/iris"}}}}
"annotation:serving.kserve.io/autoscalerClass": {value: none}
"annotation:serving.kserve.io/deploymentMode": {value: {Standard: Knative, Knative: Standard}}
"annotation:serving.kserve.io/gke-accelerator":
  value: nvidia-l4
  given: {"spec:gpu": {predictor: {model: {resources: {limits: {nvidia.com/gpu: "1"}}}}}}
"annotation:serving.kserve.io/gpu-resource-types": {value: '["example.com/gpu"]'}
"annotation:serving.kserve.io/ingress-gateways": {value: edge/staff, given: {"ingress:ingressGateways": [edge/public, edge/staff]}}
"annotation:serving.kserve.io/ingress-tls-secret": {value: site}
"annotation:serving.kserve.io/metrics": {value: memory}
"annotation:serving.kserve.io/storage-initializer-uid serving.kserve.io/targetUtilizationPercentage": {value: "70"}
"annotation:serving.kserve.io/storageSecretName": {value: store, given: {"object:store": *store}}
