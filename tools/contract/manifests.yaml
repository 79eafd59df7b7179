# The services behind the provider contract's combined cases. After a change here or in a route
# builder, run `python -m tools.contract`.
#
# Each of a case's `versions` is the InferenceService models/iris, and the last one is recorded.
# `ingress` adds to inferenceservice-config, and the routes are built for `provider` (istio).
# A provider that reports a limit of its own is excused for the whole case, so shared hosts and
# many canaries have separate cases.
parts:
- &rest {containers: [{name: kserve-container, image: "model:1"}]}
- &dual
  containers:
  - name: kserve-container
    image: model:1
    ports: [{name: http, containerPort: 8080}, {name: grpc, containerPort: 9000}]
- &retrained {containers: [{name: kserve-container, image: "model:2"}], canaryTrafficPercent: 10}
- &tags {serving.kserve.io/enable-tag-routing: "true"}
- &paths {pathTemplate: "/{{ .Namespace }}/{{ .Name }}"}
- &domains {additionalIngressDomains: [example.org, example.net]}
- &private {networking.knative.dev/visibility: cluster-local}

cases:
- name: Standard mode with a transformer, an explainer and three domains
  mode: Standard
  ingress: *domains
  versions:
  - spec:
      predictor: {<<: *rest, timeout: 30}
      transformer: {<<: *rest, timeout: 90}
      explainer: {<<: *rest, timeout: 300}

- name: Standard mode with four canaries
  mode: Standard
  versions:
  - spec:
      predictor: *rest
      canary:
      - {trafficPercent: 20, predictor: {<<: *rest, name: blue}}
      - {trafficPercent: 0, predictor: {<<: *rest, name: red}}
      - {trafficPercent: 5, predictor: {<<: *rest, name: green}}
      - {trafficPercent: 5, predictor: {<<: *rest, name: amber}}

- name: Standard mode with tags, a cookie and gRPC
  mode: Standard
  versions:
  - metadata: {annotations: {<<: *tags, ingressctl.dev/sticky-cookie: variant}}
    spec:
      predictor: *dual
      explainer: *rest
      canary:
      - {trafficPercent: 30, predictor: {<<: *dual, name: blue}}
      - {trafficPercent: 0, predictor: {<<: *dual, name: green}}

- name: Standard mode with a path, tags and an explainer
  mode: Standard
  ingress: *paths
  versions:
  - metadata: {annotations: *tags}
    spec:
      predictor: *rest
      explainer: *rest
      canary:
      - {trafficPercent: 15, predictor: {<<: *rest, name: blue}}
      - {trafficPercent: 5, predictor: {<<: *rest, name: green}}

- name: Standard mode without regular expressions
  mode: Standard
  provider: gateway_api
  ingress: {httpRoutePathMatchType: PathPrefix}
  versions:
  - spec:
      predictor: *dual
      explainer: *rest
      canary: [{trafficPercent: 10, predictor: {<<: *dual, name: blue}}]

- name: Standard mode with two mirrors beside a split
  mode: Standard
  versions:
  - metadata: {annotations: {ingressctl.dev/mirror: "blue=30,green"}}
    spec:
      predictor: *rest
      canary:
      - {trafficPercent: 0, predictor: {<<: *rest, name: blue}}
      - {trafficPercent: 0, predictor: {<<: *rest, name: green}}
      - {trafficPercent: 10, predictor: {<<: *rest, name: red}}

- name: Knative mode with a transformer, an explainer and three domains
  mode: Knative
  ingress: *domains
  versions:
  - spec: {predictor: *rest, transformer: *rest, explainer: *rest}

- name: Knative mode with a canary and tags
  mode: Knative
  versions:
  - {metadata: {annotations: *tags}, spec: {predictor: *rest}}
  - {metadata: {annotations: *tags}, spec: {predictor: *retrained}}

- name: Knative mode with a path, an explainer and a private predictor
  mode: Knative
  ingress: *paths
  versions:
  - spec: {predictor: {<<: *rest, labels: *private}, transformer: *rest, explainer: *rest}

- name: Knative mode with a private service
  mode: Knative
  ingress: {<<: [*paths, *domains]}
  versions:
  - metadata: {labels: *private}
    spec: {predictor: *rest, explainer: *rest}
