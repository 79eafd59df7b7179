"""Differences from KServe in admission, runtime selection, workloads and pods."""

from ingressctl.api.switches import Switch
from ingressctl.core.compat.difference_tables.difference import Difference

DIFFERENCES = (
    Difference(
        (Switch.WARN_ON_EXISTING_VIOLATIONS,),
        "The webhook denies any update that leaves an object invalid.",
        "The webhook only warns about an existing violation that an update does not touch.",
        "An object that was stored before a rule applied can still be labelled and repaired.",
    ),
    Difference(
        (Switch.REJECT_IGNORED_VISIBILITY,),
        "An object with a misspelled or misplaced visibility label is admitted and is public.",
        "The webhook denies a request that introduces such a mistake.",
        "A mistake in a label must not publish a private model.",
    ),
    Difference(
        (Switch.CLOSE_UNPROTECTED_HOSTS,),
        "A host is public unless its own object has the right label, whatever it leads to.",
        "A mistaken label, an authentication annotation that nothing enforces, or a graph's "
        "private step closes the host. A private explainer answers at no public host.",
        "An owner who asks for privacy must not get a public model.",
    ),
    Difference(
        (Switch.REJECT_TWO_IMPLEMENTATIONS,),
        "A framework field such as sklearn overwrites the model field.",
        "A predictor with both a framework field and model is rejected.",
        "User input must not be discarded silently.",
    ),
    Difference(
        (Switch.DEFAULT_ONNX_PROTOCOL,),
        "Model format onnx without a protocol matches no default runtime.",
        "The onnx field and model format onnx get the same default protocol. Format huggingface "
        "gets none, but may select a v2 runtime if no v1 runtime supports it.",
        "The two forms are equivalent.",
    ),
    Difference(
        (Switch.SYNC_MODEL_FORMAT,),
        "The model format annotation is not updated when the format changes.",
        "The model format annotation follows the spec unless the user has overridden it.",
        "The annotation should describe the current model.",
    ),
    Difference(
        (Switch.DEFAULT_CANARY_MODEL,),
        "A framework field in a canary has no effect.",
        "A canary's framework field is converted to model, as the predictor's is.",
        "The canary runs the model that was specified.",
    ),
    Difference(
        (Switch.MATCHING_FORMAT_PRIORITY,),
        "Runtime selection can use the priority of another entry for the same format.",
        "Runtime selection uses the priority of the matching entry.",
        "A priority applies to the entry that declares it.",
    ),
    Difference(
        (Switch.CONSISTENT_RUNTIME_METADATA,),
        "A ClusterServingRuntime's pod can be combined with a ServingRuntime's annotations.",
        "The pod spec and annotations come from the same runtime.",
        "The annotations describe that pod spec.",
    ),
    Difference(
        (Switch.NAME_UNNAMED_PORTS, "W12"),
        "An unnamed second port makes the Service invalid.",
        "An unnamed port gets a generated name such as port-9000.",
        "The API server requires names on a Service with several ports.",
    ),
    Difference(
        (Switch.NEUTRAL_PORT_NAME,),
        "Without declared ports, the Service's port is named after the component or graph, so a "
        "name such as my-grpc-model or tcp-flows selects another protocol than HTTP/1.1.",
        "Such a port is named http.",
        "The service would be Ready, but fail REST requests.",
    ),
    Difference(
        (Switch.KEEP_CONTAINER_ORDER,),
        "kserve-container is duplicated if it is not the first container.",
        "Containers keep their order and are not duplicated.",
        "The API server rejects duplicate containers.",
    ),
    Difference(
        (Switch.REQUIRE_KSERVE_CONTAINER,),
        "Several custom containers without a kserve-container cause a panic in every reconcile.",
        "Several custom containers without a kserve-container are rejected at admission.",
        "The user sees the error immediately.",
    ),
    Difference(
        (Switch.SELECT_CANARY_RUNTIME,),
        "A canary with a different model format fails the whole reconcile.",
        "Each canary gets its own runtime, and its errors do not affect the stable predictor.",
        "A canary must not take the service down.",
    ),
    Difference(
        (Switch.DEFAULT_CANARY_ONCE,),
        "Server-type defaults are applied to a canary twice.",
        "Server-type defaults are applied to a canary once.",
        "Model servers reject duplicate arguments.",
    ),
    Difference(
        (Switch.REQUIRE_WORKER_RUNTIME,),
        "A workerSpec with a runtime that has none causes a panic in every reconcile.",
        "A workerSpec is rejected at admission if the runtime has none.",
        "The user sees the error immediately.",
    ),
    Difference(
        (Switch.KEEP_SELECTED_RUNTIME,),
        "A newly created runtime can take over existing services.",
        "The runtime recorded in the status is kept while it supports the model.",
        "A model must not change servers without a spec change.",
    ),
    Difference(
        (Switch.VALIDATE_RUNTIME_PRIORITIES,),
        "Conflicting priorities within a runtime are accepted if no other runtime exists.",
        "Conflicting priorities within a runtime are always rejected.",
        "This validation must not depend on other objects.",
    ),
    Difference(
        (Switch.READABLE_RUNTIME_ERROR,),
        "The error for an unsupported model format prints a memory address.",
        "The error for an unsupported model format gives its name and version.",
        "The same error should always have the same message.",
    ),
    Difference(
        (Switch.REPORT_MISSING_RUNTIME,),
        "No condition reports that no runtime supports the model.",
        "If no runtime supports the model, PredictorReady is False with the reason, and routes "
        "are kept.",
        "The user can see why the service is not ready.",
    ),
    Difference(
        (Switch.NUMERIC_ROLLOUT_STRATEGY,),
        "Counts in deploymentRolloutStrategy are written as strings, so every Deployment is "
        "rejected.",
        "Counts in deploymentRolloutStrategy are written as integers.",
        "The setting works as documented.",
    ),
    Difference(
        (Switch.CONSISTENT_RESOURCE_DEFAULTS,),
        "A default limit below the user's request makes the Deployment invalid.",
        "Default requests and limits are adjusted to fit the user's values.",
        "The pod can be created.",
    ),
    Difference(
        (Switch.DEFAULT_TOKEN_AUTOMOUNT,),
        "Without the security ConfigMap key, pods get no service account token.",
        "Pods get their service account token unless the security key disables it.",
        "A missing key should leave the Kubernetes default in place.",
    ),
    Difference(
        (Switch.REPLACE_PROBE_HANDLER,),
        "Service and runtime probes of different types merge into an invalid probe with two "
        "handlers.",
        "The service's probe handler replaces the runtime's.",
        "The pod gets the probe that the user specified.",
    ),
    Difference(
        (Switch.EXPAND_PLACEHOLDER_STRINGS,),
        "Placeholders are expanded in serialized JSON, so they cannot contain quotes.",
        "Placeholders are expanded in each string separately.",
        "A template can pass a string literal to a function.",
    ),
    Difference(
        (Switch.KEEP_CUSTOM_IMAGE,),
        "The GPU suffix is appended to an image that the user specified.",
        "The GPU suffix is appended only to the runtime's image.",
        "The pod runs the image that the user specified.",
    ),
    Difference(
        (Switch.COPY_SCALING_BEHAVIOR,),
        "autoScaling.behavior is ignored for an HPA, and KEDA gets only the stabilization windows.",
        "autoScaling.behavior is copied to the HPA or ScaledObject.",
        "The service scales as specified.",
    ),
    Difference(
        (Switch.VALIDATE_SCALE_METRIC,),
        "In Standard mode, scaling on concurrency, rps, or memory without a target silently falls"
        " back to CPU.",
        "A scale metric that Standard mode cannot use is rejected at admission.",
        "The user sees the error immediately.",
    ),
    Difference(
        (Switch.REQUIRE_KEDA_METRICS,),
        "An autoScaling without metrics is accepted under KEDA, and then fails every reconcile. "
        "Before 0.21, so is a service without autoScaling.",
        "KEDA scaling without metrics is rejected at admission. An existing service runs with "
        "fixed replicas.",
        "The user sees the error immediately.",
    ),
    Difference(
        (Switch.KEDA_TARGET_TYPE,),
        "The target of an External metric or a PodMetric is an average per pod, whatever its type.",
        "The type of the target becomes the trigger's metricType, and selects value or "
        "averageValue.",
        "The service scales as specified.",
        adopted="0.22",
    ),
    Difference(
        (Switch.REPLACE_RUNTIME_ARGUMENTS,),
        "A flag that both the runtime and the service set is passed twice.",
        "The service's flag replaces the runtime's.",
        "Model servers reject duplicate arguments, or use the first one.",
        adopted="0.22",
    ),
    Difference(
        (Switch.KEEP_EXPLAINER_PORT,),
        "--http_port is appended to a custom explainer that already sets it.",
        "--http_port is added to a custom explainer only if it is missing.",
        "The explainer keeps its configured port.",
    ),
    Difference(
        (Switch.DEDUPLICATE_ART_ARGUMENTS,),
        "The user's arguments to an ART explainer are passed twice.",
        "The user's arguments to an ART explainer are passed once.",
        "Model servers reject duplicate arguments.",
    ),
    Difference(
        (Switch.FIXED_KEDA_CANARY_REPLICAS,),
        "Under KEDA, a canary, a graph or a component without autoScaling fails the reconcile.",
        "Under KEDA, a canary, a graph or a component without autoScaling has fixed replicas.",
        "A canary must not take the service down.",
        adopted="0.21",
    ),
    Difference(
        (Switch.MOUNT_CANARY_STORAGE_URIS,),
        "A canary of a service with storageUris starts without a model, and its requests bypass "
        "the logger and the batcher.",
        "A canary mounts its own storageUris, or else those of the stable predictor, and its "
        "requests pass through the agent.",
        "A canary needs a model to serve.",
    ),
    Difference(
        (Switch.PRUNE_CANARY_AUTOSCALERS,),
        "The autoscaler of a removed canary is left behind.",
        "The autoscaler of a removed canary is deleted. Collectors get their component's labels.",
        "Unused objects should not accumulate.",
        adopted="0.21",
    ),
    Difference(
        (Switch.VALIDATE_STORAGE_CONTAINER,),
        "An unusable storageContainerName is noticed only when each pod is refused.",
        "An unusable storageContainerName fails the reconcile and is reported in a condition.",
        "The error appears on the InferenceService, and running pods are kept.",
    ),
    Difference(
        (Switch.MOUNT_CLAIM_SUBPATH,),
        "The path in a pvc:// entry of storageUris is ignored, so the whole claim is mounted.",
        "The path in a pvc:// entry of storageUris is mounted, as it is for storageUri.",
        "The server finds the model that the URI names.",
    ),
    Difference(
        (Switch.LOG_POD_NAME,),
        "The source of logged requests is empty, because pods are named after admission.",
        "The source of logged requests is the pod's name.",
        "A logged request can be traced to its pod.",
    ),
    Difference(
        (Switch.USE_BATCHER_DEFAULTS,),
        "maxBatchSize and maxLatency in the batcher ConfigMap key are ignored.",
        "The batcher ConfigMap key supplies the limits that a service does not set.",
        "The configured defaults take effect.",
    ),
    Difference(
        (Switch.RESTRICTED_POD_SECURITY,),
        "The storage initializer has no securityContext, and graph routers have no seccomp "
        "profile.",
        "Injected containers get the model server's restrictions, and routers get the runtime's "
        "default seccomp profile.",
        "A namespace with the restricted Pod Security Standard would reject the pods.",
    ),
    Difference(
        (Switch.DEFAULT_AGENT_CONFIG,),
        "Every model pod is refused if the agent, logger or batcher key lacks a quantity.",
        "Missing quantities in the agent, logger and batcher keys have built-in defaults.",
        "A short ConfigMap must not stop pods from starting.",
    ),
    Difference(
        (Switch.SCRAPE_SERVER_PORT,),
        "Prometheus is pointed at queue-proxy's port, even if the pod has no queue-proxy.",
        "Without a queue-proxy, Prometheus is pointed at the model server's metrics.",
        "Scraping works in Standard mode.",
    ),
    Difference(
        (Switch.REPORT_STORAGE_URIS_ERROR,),
        "In Knative mode, an error in storageUris is only logged, and pods have no model.",
        "An error in storageUris fails the reconcile in both deployment modes.",
        "A revision without a model must not replace a working one.",
    ),
    Difference(
        (Switch.KEEP_MODELCAR_SECURITY_CONTEXT,),
        "uidModelcar replaces the whole securityContext of the model server.",
        "uidModelcar sets only runAsUser in the securityContext of the model server.",
        "Dropped capabilities and other hardening stay in effect.",
    ),
    Difference(
        (Switch.KEEP_PODS_ON_ROUTE_EDITS,),
        "Annotations such as `enable-tag-routing` are copied to pods, so an edit restarts them.",
        "Visibility labels and annotations that affect only routes are not copied to pods.",
        "A large model takes minutes to load, and a restart destroys the state to debug.",
    ),
    Difference(
        (Switch.SYNC_SERVICE_METADATA,),
        "Labels and annotations of a component Service are set at creation only.",
        "Labels and annotations of a component Service follow the InferenceService.",
        "Selectors and monitoring depend on them.",
    ),
    Difference(
        (Switch.PRUNE_REPLACED_AUTOSCALERS,),
        "The previous autoscaler remains after the autoscaler class changes.",
        "The previous autoscaler is deleted when the autoscaler class changes.",
        "Two autoscalers would compete for the replica count.",
    ),
    Difference(
        (Switch.PRUNE_STALE_WORKLOADS, "Q31"),
        "Workloads of a removed or renamed component keep running.",
        "Owned workloads that are no longer desired are deleted.",
        "Unused pods waste resources.",
    ),
)
