# Extra compatibility switches that cases need, as lists of "SWITCH: reason".
# A key is SUITE, SUITE/NAME, or "SUITE REPORT" for the marked cases with that `report`.
field:
- "graph-autoscaler-defaults: the cases omit config-autoscaler, which Knative installs"
- "optional-deploy-config: the ConfigMaps omit the deploy key and expect Knative mode"
field/first label of the rendered host over 63 characters:
- "validate-published-hosts: the case expects a condition that KServe does not set"
field/destinations and hosts in generated VirtualServices:
- "exact-service-host: only the predictor has a URL, and KServe waits for the transformer's"
field F7:
- "graceful-promotion: the report also covers promotions"
field F89:
- "graceful-promotion: routes must also wait for their new backends"
field F35:
# Q19 is an alias of match-grpc-and-explain. It is part of the test IDs.
- "Q19: the report also covers explain requests for models with unusual names"
field F17:
- "router-content-headers: the case also expects Content-Type to be preserved"
field F19:
- "router-accurate-status: a step timeout must also return 504"
field F21:
- "router-content-headers: the encoding and binary tensor length headers must be forwarded"
field F72:
- "router-verbatim-ensemble: integers must keep their precision"
field F73:
- "router-content-headers: the pattern also matches Accept-Encoding and content headers"
field F74:
- "graph-reject-cycles: the report also covers cycles"
workload-render/canary-keda:
- "gradual-stable-scale-down: the canary inherits the metrics that it lacks"
workload-render/update-hpa-to-keda: &class-annotation
- "sync-service-metadata: the Service has the autoscaler class annotation too"
workload-render/update-keda-to-hpa: *class-annotation
workload-render/update-keda-to-none: *class-annotation
graph-render/knative-autoscaler-config-missing: &router
- "restricted-pod-security: the corrected expectation shows the whole router container"
graph-render/knative-last-applied-copied: *router
graph-render/knative-min-scale-annotation-overwritten: *router
graph-render/raw-timeout-ignored: *router
graph-render/raw-unknown-annotation: *router
graph-render/url-huggingface: *router
graph-render/url-runtime-overrides-explicit-protocol: *router
