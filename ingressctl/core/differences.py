"""Compatibility switches: the places where ingressctl deliberately differs from KServe.

``--compat kserve`` turns all switches off and ``--compat better`` turns them all on. Code
tests one with ``reads.differs(Switch.PRUNE_STALE_ROUTES)``. See docs/compatibility.md.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from difflib import get_close_matches

from ingressctl.api.switches import Switch


@dataclass(frozen=True, slots=True)
class Difference:
    """Description of one switch.

    `ids` is the switch followed by its aliases. `reference` is KServe's behaviour, which
    applies while the switch is off, and `better` is the behaviour while it is on.
    """

    ids: tuple[str, ...]
    reference: str
    better: str
    why: str

    @property
    def id(self) -> str:
        """The stable ID used in JSON output."""
        return str(self.ids[0])

    @property
    def name(self) -> str:
        """The descriptive name, such as ``prune-stale-routes``."""
        return Switch(self.id).label


class UnknownSwitchError(ValueError):
    """A ``--compat`` value is malformed or names an unknown switch."""


class _SwitchStates(dict[str, bool]):
    """Switch states as a plain dict lookup, because each reconcile tests about fifty."""

    def __missing__(self, key: str) -> bool:
        raise UnknownSwitchError(f"unknown compatibility switch {key!r}")


@dataclass(frozen=True, slots=True)
class Compat:
    """The IDs of the enabled switches and the ``--compat`` value they were parsed from."""

    on: frozenset[str]
    text: str
    differs: Callable[[str], bool] = field(init=False, repr=False, compare=False)
    """Return whether a switch is on, given its constant, name, ID or alias."""

    def __post_init__(self) -> None:
        states = _SwitchStates({key: row.id in self.on for key, row in _OPTIONAL.items()})
        states.update(dict.fromkeys(_ALWAYS, True))
        object.__setattr__(self, "differs", states.__getitem__)

    @staticmethod
    def parse(text: str) -> Compat:
        """Parse a value such as ``kserve`` or ``better,-prune-stale-routes``."""
        base, *changes = [part.strip() for part in text.split(",")]
        if base not in ("kserve", "better"):
            raise UnknownSwitchError(f"compat must start with kserve or better, not {base!r}")
        on = set() if base == "kserve" else {row.id for row in TABLE}
        for change in changes:
            sign, key = change[:1], change[1:]
            if sign not in ("+", "-") or not is_known(key):
                raise UnknownSwitchError(_describe_invalid_change(change))
            if key in _OPTIONAL:
                (on.add if sign == "+" else on.discard)(_OPTIONAL[key].id)
            elif sign == "-":
                raise UnknownSwitchError(f"{key} cannot be switched off")
        return Compat(frozenset(on), text)


def is_known(identity: str) -> bool:
    """Return whether a string is the name, ID or alias of a switch."""
    return identity in _OPTIONAL or identity in _ALWAYS


def get_name(key: str) -> str:
    """Return the name for a switch ID or alias. An ID from a plug-in is returned as it is."""
    row = _OPTIONAL.get(key) or _ALWAYS.get(key)
    return row.name if row else key


def _describe_invalid_change(change: str) -> str:
    if is_known(change):
        return f"{change!r} needs a sign: +{change} turns it on and -{change} turns it off"
    similar = get_close_matches(change.lstrip("+-"), [row.name for row in TABLE], n=1)
    hint = f"did you mean {similar[0]}?" if similar else "use +NAME or -NAME"
    return f"{change!r} is not a known compatibility switch; {hint}"


TABLE: tuple[Difference, ...] = (
    Difference(
        (Switch.EXACT_SERVICE_HOST, "F36", "F37"),
        "The service host is derived from the component URL by substring replacement.",
        "Only the component name at the start of the host is replaced.",
        "Names and namespaces that contain -predictor or -default get the correct host.",
    ),
    Difference(
        (Switch.SHORT_CLUSTER_HOSTS, "F38", "F39"),
        "Only the fully qualified in-cluster host matches, and only in lower case.",
        "NAME.NS, NAME.NS.svc and the fully qualified host all match, ignoring case.",
        "In-cluster clients use all three forms, and host names are case-insensitive.",
    ),
    Difference(
        (Switch.READY_REQUIRES_ROUTE, "F1", "F57"),
        "IngressReady is True even if no route was created or its class does not exist.",
        "IngressReady is True only while the route and its class exist.",
        "The status must not advertise a URL that is not served.",
    ),
    Difference(
        (Switch.EXACT_ROUTE_UPDATES, "F47"),
        "Removed hostnames, timeouts, labels and annotations stay on HTTPRoutes.",
        "Fields that are no longer desired are removed from routes.",
        "A retired host must stop being served.",
    ),
    Difference(
        (Switch.SYNC_INGRESS_ANNOTATIONS, "F49", "F56"),
        "Ingress annotations are set at creation only and are never filtered.",
        "Ingress annotations follow the InferenceService, except disallowed ones and a class "
        "annotation that duplicates the configured class.",
        "Annotations configure ingress controllers, and the API server rejects a class that is "
        "set twice.",
    ),
    Difference(
        (Switch.KEEP_FOREIGN_METADATA,),
        "All labels and annotations of a route are replaced, including those of other controllers.",
        "Labels and annotations that other controllers put on a route are kept.",
        "DNS and certificate controllers annotate the routes they manage.",
    ),
    Difference(
        (Switch.WAIT_FOR_GATEWAY,),
        "Ready is True as soon as the route is written or accepted.",
        "The first Ready condition and a new URL wait until the route has reached the gateway. "
        "The old host is served until then.",
        "The first request after Ready must not get a 404.",
    ),
    Difference(
        (Switch.PRUNE_STALE_ROUTES, "F42", "F48"),
        "Routes that are no longer desired are left in place.",
        "Owned routes that are no longer desired are deleted.",
        "A service that was made private must not stay reachable.",
    ),
    Difference(
        (Switch.INGRESS_COMPONENT_HOSTS, "F35", "F44", "F45"),
        "The Ingress routes the transformer host to the predictor and omits the explainer.",
        "Each component host routes to its component, and :explain on the service host routes to "
        "the explainer.",
        "The documented URLs work.",
    ),
    Difference(
        (Switch.PATH_PREFIX_ROUTING, "F12"),
        "An HTTPRoute path route never matches below its prefix, and its catch-all rule captures "
        "the whole shared domain.",
        "Path routes use PathPrefix with a prefix rewrite, on the shared host only.",
        "Path routing works without affecting the rest of the domain.",
    ),
    Difference(
        (Switch.SPLIT_PREDICTOR_ONLY, "F46"),
        "Canary weights are also applied to explainer and transformer rules.",
        "Only rules that route to the predictor are split.",
        "Raw input must not bypass the transformer.",
    ),
    Difference(
        (Switch.NO_PRIVATE_PATH_ROUTES, "F41"),
        "A cluster-local service gets path rules and a public path URL.",
        "A cluster-local service has no path rules and publishes its in-cluster URL.",
        "A private service must never be exposed.",
    ),
    Difference(
        (Switch.LONGEST_DOMAIN_MATCH, "F40"),
        "A host's domain is the first matching suffix, in random order.",
        "A host's domain is the longest known domain that matches at a label boundary.",
        "Additional hosts stay the same between reconciles.",
    ),
    Difference(
        (Switch.EXCLUSIVE_HOSTS, "F4"),
        "Two services can claim the same host.",
        "A host belongs to the service that already serves it, or else to the older one. The "
        "other service reports the conflict.",
        "The model that responds must not depend on the gateway implementation.",
    ),
    Difference(
        (Switch.VALIDATE_PUBLISHED_HOSTS, "F3"),
        "A component host over 63 characters fails the reconcile, even if it is not published.",
        "Only published hosts must be valid, and the condition names an invalid one.",
        "Private services need no public host.",
    ),
    Difference(
        (Switch.REPORT_MISSING_TEMPLATE_KEY, "F51"),
        "A label or annotation missing from the domain template's input gives an invalid host "
        "containing <no value>.",
        "The error names the label or annotation that the domain template needs.",
        "The user can see what to fix.",
    ),
    Difference(
        (Switch.STRIP_TRAILING_DOT,),
        "A trailing dot in a rendered host is copied to the Ingress and the URL.",
        "A trailing dot is removed from rendered hosts.",
        "Gateways do not match hosts with a trailing dot.",
    ),
    Difference(
        (Switch.READY_REQUIRES_COMPONENTS,),
        "Ready ignores the transformer, the explainer and canary routes.",
        "Ready requires every component in the spec.",
        "Ready should mean that requests succeed.",
    ),
    Difference(
        (Switch.CURRENT_PARENT_STATUS, "F53"),
        "Route readiness uses conditions from any parent and any generation.",
        "Route readiness uses only the configured Gateway's conditions for the current generation.",
        "Stale status and unrelated Gateways must not decide readiness.",
    ),
    Difference(
        (Switch.KEEP_COMPONENT_SCHEME,),
        "The scheme of a component URL is overwritten with urlScheme.",
        "A component URL keeps its own scheme.",
        "The URL describes how the component is served.",
    ),
    Difference(
        (Switch.PRIVATE_STATUS_URL, "F43"),
        "Private Standard-mode services publish an external URL.",
        "Private services publish their in-cluster URL.",
        "The external URL is not served.",
    ),
    Difference(
        (Switch.CONSISTENT_COMPONENT_HOST,),
        "After a promotion, the published component URL differs from the routed host.",
        "A component is routed at the host that its status URL names.",
        "The published URL works.",
    ),
    Difference(
        (Switch.DEFAULT_DISALLOWED_METADATA,),
        "Without the inferenceService ConfigMap key, every annotation is propagated.",
        "The built-in lists of disallowed labels and annotations always apply.",
        "kubectl's last-applied annotation must not be copied to routes.",
    ),
    Difference(
        (Switch.OPTIONAL_DEPLOY_CONFIG,),
        "Routing fails without the deploy ConfigMap key.",
        "A missing deploy key selects Knative mode and is reported as a finding.",
        "The rest of the reconcile already assumes Knative mode.",
    ),
    Difference(
        (Switch.OPTIONAL_INGRESS_GATEWAY,),
        "ingressGateway is required in every mode.",
        "ingressGateway is required only for VirtualServices.",
        "Gateway API users have no Istio gateway.",
    ),
    Difference(
        (Switch.PRUNE_COMPONENT_STATUS,),
        "The status and conditions of a removed transformer or explainer remain.",
        "The status and conditions of a removed component are cleared.",
        "The status should describe the current spec.",
    ),
    Difference(
        (Switch.CANARY_MINIMUM_REPLICA,),
        "A canary at 0% with autoscaler class none gets no pod.",
        "Every canary has at least one replica.",
        "A canary without pods can never become ready.",
    ),
    Difference(
        (Switch.GRACEFUL_PROMOTION,),
        "A promotion deletes the previous backend before routes have moved.",
        "The previous backend keeps its share until the promoted predictor has rolled out.",
        "Traffic must not return to the old version or reach too few pods.",
    ),
    Difference(
        (Switch.UPDATE_UNREADY_WEIGHTS,),
        "Canary weights are not updated while a component is not ready.",
        "Once a service has been ready, weights keep following the spec and canary readiness. "
        "Externally managed weights survive a temporary canary failure.",
        "Shifting traffic matters most during a failure.",
    ),
    Difference(
        (Switch.GRADUAL_STABLE_SCALE_DOWN,),
        "The stable predictor shrinks by a canary's full replica count as soon as one canary pod "
        "is available.",
        "The stable predictor shrinks by the available canary replicas, after the weights have "
        "reached the gateway. It does not shrink if traffic bypasses the split.",
        "Pods must not be removed while they still receive traffic.",
    ),
    Difference(
        (Switch.CANARY_SERVICE_PORTS,),
        "A canary's ports are read from the stable Service.",
        "A canary's ports are read from its own Service.",
        "A canary can listen on different ports.",
    ),
    Difference(
        (Switch.VALIDATE_CANARY_PERCENT, "Q12", "F6"),
        "canaryTrafficPercent is not validated, and is ignored in Standard mode.",
        "canaryTrafficPercent must be between 0 and 100. It is rejected in Standard mode, which "
        "uses spec.canary.",
        "A field that has no effect must not be accepted silently.",
    ),
    Difference(
        (Switch.VALIDATE_PATH_TEMPLATE, "F50"),
        "An invalid path template is only logged.",
        "A path template is an error if it is invalid or gives two namespaces the same path.",
        "Two services must not compete for one path.",
    ),
    Difference(
        (Switch.KEEP_DEPLOYMENT_MODE,),
        "Changing the default deployment mode blocks updates to existing services.",
        "Defaulting uses the deployment mode recorded in the status.",
        "Existing services can still be updated.",
    ),
    Difference(
        (Switch.RESOLVE_MODE_ONCE,),
        "Standard mode parses the mode annotation a second time, which can fail the reconcile.",
        "The deployment mode is resolved once and used everywhere.",
        "Workloads and routes must agree on the mode.",
    ),
    Difference(
        (Switch.BOTH_VISIBILITY_LABELS, "F23"),
        "Each visibility label works in one deployment mode only.",
        "Both visibility labels work in both modes.",
        "Using the wrong label must not expose a service.",
    ),
    Difference(
        (Switch.CUSTOM_CLUSTER_DOMAIN,),
        "The private domain is always svc.cluster.local.",
        "The private domain is derived from the cluster domain.",
        "Not every cluster uses cluster.local.",
    ),
    Difference(
        (Switch.REPORT_MISSING_PREDICTOR,),
        "A predictor without an implementation is rejected with a Go panic.",
        "A predictor without an implementation is rejected with a validation error.",
        "The user can see what to fix.",
    ),
    Difference(
        (Switch.WARN_ON_EXISTING_VIOLATIONS,),
        "The webhook denies any update that leaves an object invalid.",
        "The webhook only warns about an existing violation that an update does not touch.",
        "An object that was stored before a rule applied can still be labelled and repaired.",
    ),
    Difference(
        (Switch.VALID_ROUTE_TIMEOUTS,),
        "A timeout is copied to the HTTPRoute even if it is negative or has too many digits.",
        "A negative timeout is rejected, and a long one is written in hours, minutes and seconds.",
        "The API server would reject the whole HTTPRoute.",
    ),
    Difference(
        (Switch.SELECT_HTTP_PORT,),
        "Port 80 targets the first container port, and routes use it even if the Service has no "
        "such port.",
        "Port 80 targets the first port that is not gRPC, and routes use a port that the Service "
        "has.",
        "Otherwise REST clients reach a gRPC server or no server.",
    ),
    Difference(
        (Switch.MATCH_GRPC_AND_EXPLAIN, "Q19"),
        "gRPC requests must match both the KServe v2 path and the content type; explain requests "
        "must use the v1 path.",
        "gRPC is matched by content type alone. Explain requests match any model name and the v2 "
        "path too.",
        "Health checks, reflection and explain requests reach the right server.",
    ),
    Difference(
        (Switch.SKIP_ROLLED_BACK_REVISION,),
        "A second canary sends its share to the rolled-back revision until its own revision is "
        "ready.",
        "Traffic names the newest revision explicitly while the latest ready revision is one that"
        " was rolled back.",
        "A rolled-back revision must not receive traffic again.",
    ),
    Difference(
        (Switch.SKIP_OVERLONG_TAGS, "Q40"),
        "A tag is set on the Knative Service even if it makes the host too long.",
        "A tag that makes the host too long is omitted and reported.",
        "Knative would stop reconciling the whole Route.",
    ),
    Difference(
        (Switch.TAG_ROUTING,),
        "`enable-tag-routing` only adds a host for the latest revision in Knative mode.",
        "It also adds a host per canary in Standard mode, and a tag header in both modes.",
        "A canary can be tested before it receives traffic.",
    ),
    Difference(
        (Switch.DISABLE_DEFAULT_RETRIES,),
        "Istio's default policy retries inference requests.",
        "Retries are disabled unless they are configured.",
        "One request must not run the model three times.",
    ),
    Difference(
        (Switch.FORWARD_ORIGINAL_HOST,),
        "A Knative-mode model cannot see the host that the client requested.",
        "X-Forwarded-Host carries the public host.",
        "The model can build correct links and redirects.",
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
        "The onnx field and model format onnx get the same default protocol.",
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
        (Switch.VALIDATE_PREDICTOR_NAMES,),
        "Predictor and canary names are not validated, so their Services can fail to be created.",
        "Predictor and canary names must produce valid Service names.",
        "The user sees the error before anything is created.",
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
        (Switch.KEEP_MULTINODE_WORKERS, "W18"),
        "Canary cleanup deletes the headless Services that running multi-node pods use.",
        "The headless Services of a multi-node predictor stay until their pods are replaced.",
        "The old head and workers must find each other during an update.",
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
        "A KEDA-scaled service without metrics is accepted and then fails every reconcile.",
        "KEDA scaling without metrics is rejected at admission. An existing service runs with "
        "fixed replicas.",
        "The user sees the error immediately.",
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
        "A canary of a KEDA-scaled service fails the whole reconcile.",
        "A canary of a KEDA-scaled service has fixed replicas.",
        "A canary must not take the service down.",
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
        "The autoscaler of a removed canary is deleted.",
        "Unused objects should not accumulate.",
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
    Difference(
        (Switch.ISTIO_PROBE_TLS_SERVERS,),
        "net-istio does not probe the HTTPS servers that it creates for a KIngress.",
        "Those servers are probed too.",
        "A KIngress must not be Ready before its HTTPS URL works.",
    ),
    Difference(
        (Switch.ISTIO_TRACK_SECRET_COPIES,),
        "Deleting a KIngress makes net-istio delete every copy of its Secrets, including those "
        "that others use. Copies of replaced Secrets are never deleted.",
        "A copy is deleted when the last Gateway stops using it.",
        "Deleting one service must not break HTTPS for another, or leave private keys behind.",
    ),
    Difference(
        (Switch.ISTIO_SKIP_UNBOUND_RULES,),
        "If config-istio has no local gateway, net-istio serves cluster-local rules on the public "
        "gateways.",
        "A rule is served only by the gateways of its visibility, and by the mesh.",
        "A cluster-local host must not be reachable from outside.",
    ),
    Difference(
        (Switch.ISTIO_PRUNE_GATEWAYS,),
        "net-istio keeps a KIngress's Gateway after its TLS entries or redirect are removed.",
        "Gateways that are no longer needed are deleted.",
        "A leftover Gateway keeps redirecting the hosts to HTTPS.",
    ),
    Difference(
        (Switch.ISTIO_SPARE_ACME_PATHS,),
        "With httpOption Redirected, net-istio also redirects ACME HTTP-01 challenges.",
        "Challenges are served over plain HTTP.",
        "The redirect leads nowhere until the first certificate has been issued.",
    ),
    Difference(
        (Switch.ISTIO_LOCAL_TLS_GATEWAY,),
        "net-istio puts cluster-local HTTPS servers on the pods of the public gateways.",
        "They are put on the pods of the local gateways.",
        "In-cluster clients connect to the local gateway, which may be a separate Deployment.",
    ),
    Difference(
        (Switch.ISTIO_VALIDATE_PRIVATE_KEY,),
        "net-istio copies a TLS Secret without checking its private key.",
        "A Secret with a missing, invalid or mismatched key sets a condition and is not copied.",
        "The last good certificate must keep serving.",
    ),
    Difference(
        (Switch.GATEWAY_API_HTTPS_REDIRECT,),
        "net-gateway-api ignores httpOption Redirected.",
        "Public hosts with an HTTPS listener redirect plain HTTP, except for ACME challenges.",
        "A host that must use HTTPS should not be served in plain text.",
    ),
    Difference(
        (Switch.GATEWAY_API_SYNC_LISTENERS,),
        "net-gateway-api adds a listener for only the last TLS host of a KIngress, and keeps it "
        "and its ReferenceGrant after the TLS entry is removed.",
        "Each TLS host gets a listener. Unused listeners and grants are removed.",
        "Tag hosts need HTTPS too, and a Gateway has room for only 64 listeners.",
    ),
    Difference(
        (Switch.GATEWAY_API_OMIT_EMPTY_FILTERS,),
        "net-gateway-api puts a header filter on every backendRef, even an empty one.",
        "A backendRef has a filter only if it sets headers.",
        "Some gateways reject empty filters, or any filter on a backendRef.",
    ),
    Difference(
        (Switch.GATEWAY_API_LABEL_GRANTS,),
        "For a TLS Secret in another namespace, net-gateway-api makes the KIngress the owner of a"
        " ReferenceGrant there.",
        "That grant is tracked by labels and deleted by the finalizer.",
        "The garbage collector deletes an object whose owner is in another namespace.",
    ),
    Difference(
        (Switch.CONTOUR_SAFE_RETRIES,),
        "net-contour retries twice, even after the backend has received the request.",
        "Only failed connections and refused streams are retried.",
        "One request must not run a prediction three times.",
    ),
    Difference(
        (Switch.CONTOUR_PROBE_PATH_BACKENDS,),
        "net-contour does not wait for the endpoints of a backend whose route has a path.",
        "It waits for all backends except ACME solvers.",
        "The first requests to a backend that Envoy has not loaded fail.",
    ),
    Difference(
        (Switch.CONTOUR_ANY_HTTP2_PORT,),
        "With system-internal-tls, net-contour uses HTTP/2 only if the first port is named http2.",
        "A port of that name counts in any position.",
        "gRPC must not depend on the order of a Service's ports.",
    ),
    Difference(
        (Switch.CONTOUR_SPARE_ACME_PATHS,),
        "With httpOption Redirected, net-contour also redirects ACME HTTP-01 challenges.",
        "Challenges are served over plain HTTP.",
        "A certificate must be renewable while HTTPS is broken.",
    ),
    Difference(
        (Switch.GRAPH_REJECT_CYCLES,),
        "A cyclic graph is accepted; its first request never ends or crashes the router.",
        "Cycles, including those across graphs, are rejected at admission and router start-up. "
        "Depth and call count are limited.",
        "A graph must not be able to crash its router.",
    ),
    Difference(
        (Switch.ROUTER_EMPTY_HEADER_LIST,),
        "An empty header list propagates every header to every step.",
        "Empty entries are ignored, so an empty list propagates no headers.",
        "Tokens and cookies must not leak to models.",
    ),
    Difference(
        (Switch.ROUTER_REJECT_PARTIAL_BODY,),
        "A body truncated by the read timeout is sent to the models.",
        "An incomplete body gets a 408, and no step is called.",
        "A model must not process truncated input.",
    ),
    Difference(
        (Switch.GRAPH_REQUEST_DEADLINE, "F19"),
        "The graph's timeout never reaches the router, and exceeding serverWrite closes the "
        "connection.",
        "spec.timeout is the request deadline in the route and the router, in both modes. "
        "Exceeding it returns 504 with an error body.",
        "The client learns what happened, and the running step is cancelled.",
    ),
    Difference(
        (Switch.ROUTER_CANCEL_ON_DISCONNECT,),
        "Steps keep running after the client disconnects.",
        "A client disconnect cancels the running step and skips the rest.",
        "Abandoned requests add load when the system is already slow.",
    ),
    Difference(
        (Switch.ROUTER_TOLERATE_SOFT_ERRORS, "F72"),
        "Soft tolerates only error statuses. An unreachable step, or an Ensemble response that is"
        " not a JSON object, fails the request with 500.",
        "An unreachable step counts as a 502 from that step. An Ensemble accepts any JSON, an "
        "empty body as null, and text as a string.",
        "A Soft dependency must not fail the whole graph.",
    ),
    Difference(
        (Switch.ROUTER_ACCURATE_STATUS, "F75"),
        "An unreachable step, a timeout and an unmatched nested Switch all return 500. A failed "
        "step before an unmet condition returns 200.",
        "The router returns 502 for an unreachable step, 504 for a timeout, 404 for no match, and"
        " otherwise the status of the step whose body it returns.",
        "Clients need the status to decide whether to retry.",
    ),
    Difference(
        (Switch.GRAPH_REJECT_FIRST_CONDITION,),
        "A condition on the first step of a Sequence is accepted and always returns 500.",
        "A condition on the first step of a Sequence is rejected at admission and router start-up.",
        "There is no previous response to evaluate.",
    ),
    Difference(
        (Switch.ROUTER_LOSSLESS_MAPPING, "F20"),
        "Mapping predictions to instances drops other fields, rounds large integers and ignores "
        "the key's case.",
        "Only the predictions key is renamed; other fields and raw values are preserved.",
        "The next step must receive the data unchanged.",
    ),
    Difference(
        (Switch.ROUTER_VERBATIM_ENSEMBLE,),
        "An Ensemble re-encodes responses, which rounds large integers, sorts keys and escapes "
        "characters.",
        "An Ensemble embeds each response byte for byte.",
        "This is exact and faster.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_STEP_DATA,),
        "Any unknown value of data, such as $response.predictions, is treated as $request.",
        "Values of data other than $request and $response are rejected at admission and router "
        "start-up.",
        "The step would receive the wrong input.",
    ),
    Difference(
        (Switch.ROUTER_EXACT_HEADER_MATCH, "F17"),
        "Header patterns match any substring of Go's canonical header name, are case-sensitive "
        "and are split at commas.",
        "A pattern matches the whole header name, ignoring case. The list can be JSON.",
        "Authorization must not match Proxy-Authorization, and x-b3-.* should match.",
    ),
    Difference(
        (Switch.ROUTER_CONTENT_HEADERS,),
        "Content-Type and Content-Encoding are dropped. If Accept-Encoding is propagated, the "
        "client receives unlabelled gzip.",
        "Headers that describe the body are forwarded in both directions. Accept-Encoding is "
        "never forwarded.",
        "Binary tensors and compressed bodies need these headers.",
    ),
    Difference(
        (Switch.ROUTER_RELATIVE_WEIGHTS,),
        "A missing Splitter weight breaks the request, and weights below 100 in total cause "
        "random 500s.",
        "Weights are relative to their sum. A missing weight or a sum of 0 is rejected at "
        "start-up.",
        "Every request must select a step.",
    ),
    Difference(
        (Switch.ROUTER_POST_ONLY,),
        "Every method and path runs the graph, including GET /metrics.",
        "Methods other than POST get a 405. The router serves probes and metrics itself.",
        "A metrics scrape must not call models.",
    ),
    Difference(
        (Switch.ROUTER_PROPAGATE_TRACES,),
        "Trace context and request IDs are dropped unless a pattern matches them.",
        "Trace context and request IDs are propagated, with a new span for each call.",
        "A request can be traced through the graph.",
    ),
    Difference(
        (Switch.ROUTER_RETURN_REDIRECTS,),
        "The router follows redirects from model servers, turning a 302 into a GET without a body.",
        "A redirect is returned as the step's response, with its Location.",
        "A model server must not choose which hosts the router calls.",
    ),
    Difference(
        (Switch.ROUTER_LIMIT_BODY_SIZE,),
        "Request bodies have no size limit.",
        "A body over the limit set by the graph or a flag gets a 413.",
        "One request must not exhaust the router's memory.",
    ),
    Difference(
        (Switch.ROUTER_SHORTER_DRAIN,),
        "After SIGTERM the router accepts requests for 30 s, the pod's whole grace period.",
        "After SIGTERM the router accepts requests for 20 s (configurable), leaving time to "
        "finish them.",
        "The last accepted request must not be cut off.",
    ),
    Difference(
        (Switch.ROUTER_ACCEPT_DOUBLE_SLASH,),
        "A path with a double slash is redirected.",
        "A path with a double slash runs the graph.",
        "Clients follow the redirect with GET instead of POST.",
    ),
    Difference(
        (Switch.ROUTER_ENSEMBLE_FAIL_FAST, "F71"),
        "A Hard failure in an Ensemble waits for earlier steps, and later steps keep running.",
        "A Hard failure in an Ensemble is returned immediately, and the other steps are cancelled.",
        "The other steps cannot change the result.",
    ),
    Difference(
        (Switch.GRAPH_UNIQUE_ENSEMBLE_KEYS,),
        "An Ensemble step whose name equals the index of an unnamed step loses its response.",
        "Colliding Ensemble keys are rejected at admission and router start-up.",
        "No response may be lost.",
    ),
    Difference(
        (Switch.ROUTER_DROP_HOP_BY_HOP, "F73"),
        "Hop-by-hop headers reach the steps if a pattern matches them.",
        "Hop-by-hop headers are never propagated.",
        "They describe the client's connection, not the step's.",
    ),
    Difference(
        (Switch.ROUTER_STREAM_RESPONSES, "F21"),
        "Responses are buffered, and their content type is guessed.",
        "The last step's response is streamed with its own content type.",
        "Language models stream tokens.",
    ),
    Difference(
        (Switch.ROUTER_REJECT_INVALID_JSON,),
        "A Switch returns 404 for a request that is not JSON.",
        "A Switch returns 400 for a request that is not JSON.",
        "The request is malformed; no route is missing.",
    ),
    Difference(
        (Switch.ROUTER_TYPED_COMPARISONS,),
        "A condition treats a word as 0 when comparing it with a number.",
        "Values of different types are never equal in a condition.",
        "A word must not match the number 0.",
    ),
    Difference(
        (Switch.GRAPH_SWITCH_DEFAULT,),
        "A Switch step with a missing or invalid condition is accepted and never selected.",
        "One Switch step without a condition is the default branch. Invalid conditions are "
        "rejected.",
        "Every step should be reachable.",
    ),
    Difference(
        (Switch.GRAPH_REQUIRE_STEPS,),
        "A node without steps is accepted and cannot produce a response.",
        "A node without steps is rejected at admission and router start-up.",
        "Every request needs a response.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_WEIGHTS,),
        "Weights below 0 or above 100 are accepted if they add up to 100.",
        "Weights below 0 or above 100 are rejected at admission and router start-up.",
        "One step would receive all traffic.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_URLS, "F65"),
        "An invalid step URL, or a service name without a URL, is accepted and returns 500.",
        "Step URLs must be http or https with a host. The router does not start with an "
        "unresolved service name.",
        "Such steps can never be called.",
    ),
    Difference(
        (Switch.ROUTER_REQUIRE_ROOT,),
        "The router starts without a root node and returns 500 for every request.",
        "The router does not start without a root node.",
        "A pod that cannot serve must not become ready.",
    ),
    Difference(
        (Switch.GRAPH_READY_REQUIRES_ROUTER, "F69"),
        "A Standard-mode graph is Ready regardless of its Deployment.",
        "A graph is Ready only while its Deployment is available.",
        "Ready should mean that requests succeed.",
    ),
    Difference(
        (Switch.GRAPH_CREATE_ROUTE, "F68"),
        "A Standard-mode graph publishes a URL but gets no route.",
        "The configured provider creates the graph's route, and the URL uses the configured "
        "scheme. A private graph publishes its in-cluster address.",
        "The status must not advertise a URL that is not served.",
    ),
    Difference(
        (Switch.GRAPH_PRUNE_AUTOSCALERS,),
        "A graph's autoscaler remains after the graph is stopped or its class changes.",
        "A graph's autoscaler is deleted when it is no longer needed.",
        "Two autoscalers would compete for the replica count.",
    ),
    Difference(
        (Switch.GRAPH_CONDITIONS,),
        "Graph errors produce no condition or Event; conditions are copied from the workload.",
        "GraphValid, ServicesResolved, RouterReady and RouteReady report problems, with an Event "
        "on each change.",
        "The user can see what to fix.",
    ),
    Difference(
        (Switch.GRAPH_KEEP_DEPLOYMENT_MODE,),
        "A graph's mode is never recorded, and changing it leaves the old mode's objects behind.",
        "A graph's mode is recorded once and kept. Objects of the other mode are deleted.",
        "Two routers with one name conflict.",
    ),
    Difference(
        (Switch.GRAPH_SERVICE_PROTOCOL,),
        "A step uses the named runtime's first protocol, ignoring the service's. gRPC gives a URL"
        " without a path.",
        "A step uses the service's protocol if the runtime supports it, and can set its own path."
        " gRPC is rejected.",
        "A step must use a protocol that its model serves.",
    ),
    Difference(
        (Switch.GRAPH_AUTOSCALING,),
        "The min-scale annotation is reset to 1, cpu uses the KPA class, KEDA gets no triggers, "
        "and rps, concurrency or memory without a target become 80% CPU.",
        "The min-scale annotation applies unless minReplicas is set, cpu and memory use the HPA "
        "class, KEDA gets triggers, and unsupported metrics are rejected.",
        "The graph scales as specified.",
    ),
    Difference(
        (Switch.GRAPH_FILTER_ANNOTATIONS,),
        "All of a graph's annotations reach its pods, including kubectl's last-applied annotation.",
        "A graph's annotations are filtered like those of an InferenceService.",
        "An apply that changes nothing must not restart pods.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_NAME,),
        "Graph names that are too long for the app label are accepted.",
        "Graph names over 58 characters are rejected at admission.",
        "The API server would reject the graph's workloads.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_REFERENCES, "F74"),
        "A step can refer to a missing node or an invalid service name.",
        "Missing nodes and invalid service names are rejected at admission and router start-up.",
        "A typo is caught before the first request.",
    ),
    Difference(
        (Switch.GRAPH_AUTOSCALER_DEFAULTS,),
        "In Knative mode, a missing config-autoscaler ConfigMap fails every reconcile.",
        "Without config-autoscaler, its default applies: an initial scale of zero is not allowed.",
        "Knative uses the same default.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_NUMBERS,),
        "Negative numbers and maxReplicas below minReplicas are accepted.",
        "Negative numbers and maxReplicas below minReplicas are rejected at admission.",
        "Otherwise the error appears later, on the autoscaler.",
    ),
    Difference(
        (Switch.GRAPH_VALIDATE_ENUMS,),
        "With the minimal CRD, any router type, dependency or scale metric is accepted.",
        "Admission validates router types, dependencies and scale metrics.",
        "The router cannot run unknown values.",
    ),
    Difference(
        (Switch.GRAPH_WARNINGS,),
        "Unreachable nodes, ignored fields and always-true conditions are accepted silently.",
        "Unreachable nodes, ignored fields and always-true conditions produce warnings.",
        "They are usually mistakes.",
    ),
    Difference(
        (Switch.KOURIER_KEEP_SERVING,),
        "Kourier silently skips a KIngress while any backend has no ready endpoint, even one that "
        "gets 0% of the traffic.",
        "A change waits only for backends that get traffic, and a condition names them. A KIngress "
        "that is Ready stays served.",
        "One failed revision must not take down the other hosts of a Route after a restart.",
    ),
    Difference(
        (Switch.KOURIER_REQUIRE_SERVICE_PORT,),
        "Kourier sends traffic to port 80 of the pods if the Service has no such port.",
        "A condition names the missing port, and the previous routes stay active.",
        "Traffic must not go to a port that the Service does not expose.",
    ),
    Difference(
        (Switch.KOURIER_SELECTED_PORT_PROTOCOL,),
        "Kourier uses HTTP/2 if any port of the Service is named http2 or h2c.",
        "The name or appProtocol of the selected port decides.",
        "A Service can have an HTTP/1.1 port beside a gRPC port.",
    ),
    Difference(
        (Switch.KOURIER_PUBLIC_REDIRECT_ONLY,),
        "Kourier also redirects ACME challenges, and public hosts on its internal port, to HTTPS.",
        "Only the public port redirects, and never below /.well-known/acme-challenge/.",
        "Certificates must be renewable, and the internal port has no public certificates.",
    ),
    Difference(
        (Switch.KOURIER_ISOLATE_BAD_SECRET,),
        "Kourier applies no change to a KIngress whose TLS Secret is missing or invalid.",
        "The routes are applied, the last valid certificate is kept, and a condition says why.",
        "The ACME challenge that would replace the Secret needs its route.",
    ),
    Difference(
        (Switch.KINGRESS_EXCLUSIVE_HOSTS,),
        "Only Kourier rejects a KIngress whose host is taken. Other adapters write both routes.",
        "A host belongs to one KIngress of each class. The others report DomainConflict.",
        "Otherwise one namespace can take over the traffic of another.",
    ),
    Difference(
        (Switch.KINGRESS_CONDITIONS,),
        'A KIngress that cannot be served reports "Ingress reconciliation failed". One whose '
        "Service is deleted stays Ready.",
        "Ready is False and names the missing Service, the bad Secret or the invalid setting.",
        "Knative copies this condition to the Service, where users look first.",
    ),
    Difference(
        (Switch.KINGRESS_HIDE_LOCAL_HOSTS,),
        "A cluster-local host in an ExternalIP rule of a KIngress is served by the public gateway.",
        "Such a host is served only inside the cluster.",
        "Anyone can send that Host header to a public gateway.",
    ),
)

ALWAYS: tuple[Difference, ...] = (
    Difference(
        (Switch.PROTECT_FOREIGN_OBJECTS, "F110"),
        "An object with the same name and a different owner is overwritten.",
        "The object is left unchanged, and a condition and a finding name it.",
        "A new model must not take another application down.",
    ),
    Difference(
        (Switch.ISTIO_OMIT_DISABLED_SERVER,),
        "For a KIngress with TLS and an empty httpOption, net-istio adds a null Gateway server.",
        "The Gateway has only its HTTPS servers.",
        "A null server is invalid.",
    ),
    Difference(
        (Switch.ISTIO_PROBE_CONFIGURED_SERVICE,),
        "net-istio probes the first Service in any namespace whose labels match a Gateway's "
        "selector.",
        "The Service that config-istio names is probed.",
        "An unrelated Service must not decide readiness.",
    ),
    Difference(
        (Switch.GATEWAY_API_UNIQUE_ROUTE_NAMES,),
        "In net-gateway-api, two rules with the same last host overwrite each other's HTTPRoute.",
        "The later rule's HTTPRoute gets a number in its name.",
        "A host can be both public and cluster-local.",
    ),
    Difference(
        (Switch.GATEWAY_API_PROBE_NEW_BACKENDS,),
        "During an update, net-gateway-api also waits for the old backends and ACME solvers.",
        "Only the backends that will receive traffic are probed.",
        "A broken revision must not block its own replacement.",
    ),
    Difference(
        (Switch.CONTOUR_ONE_PROXY_PER_HOST,),
        "net-contour builds an HTTPProxy again for each rule or short name that repeats a host.",
        "Each host has one HTTPProxy per class, in which the first rule wins.",
        "The copies fail to be created or overwrite each other.",
    ),
    Difference(
        (Switch.EXCLUSIVE_OBJECTS,),
        "Two services that generate the same object overwrite each other indefinitely.",
        "The older service owns the object. A condition and a finding name both services and the "
        "object.",
        "Routes must not flap.",
    ),
    Difference(
        (Switch.KEEP_UNOWNED_ROUTE_ON_STOP, "F58"),
        "Stopping a service panics if its VirtualService has no owner.",
        "A VirtualService without an owner is left unchanged.",
        "ingressctl deletes only objects that it owns.",
    ),
    Difference(
        (Switch.SKIP_UNCHANGED_WRITES, "F32"),
        "Objects are written in every reconcile, even if they have not changed.",
        "Unchanged objects are not written.",
        "An idle cluster should cause no API writes.",
    ),
    Difference(
        (Switch.KOURIER_INDEPENDENT_LISTENERS, "K-4"),
        "Cluster-local TLS turns off the PROXY protocol on Kourier's public HTTPS port, and its "
        "probe listener collides with the public one.",
        "Each listener has its own settings, and probes use the ports that serve traffic.",
        "A cluster-local certificate must not break public traffic.",
    ),
    Difference(
        (Switch.KOURIER_DOCUMENTED_AUTHZ_KEYS,),
        "Kourier ignores the documented key extauthz-pack-as-byte, and requires extauthz-protocol "
        "although it documents a default.",
        "Both spellings of the key work, and the protocol defaults to grpc.",
        "The documented configuration should work.",
    ),
    Difference(
        (Switch.KOURIER_CLUSTER_PER_PORT,),
        "KIngresses that use one Service share a Kourier cluster, with the port and protocol of "
        "any one of them.",
        "Each port and protocol of a Service has its own cluster.",
        "An annotation on one KIngress must not affect another.",
    ),
    Difference(
        (Switch.KINGRESS_STRICT_PROBES,),
        "A KIngress probe passes on any status except 404 and 503, and if there is no gateway pod.",
        "Every ready gateway pod must answer 200, and the condition names those that do not.",
        "A 401 or 500 does not show that the gateway has the new routes.",
    ),
)
"""Differences that cannot be switched off."""

_OPTIONAL = {key: row for row in TABLE for key in (*row.ids, row.name)}
_ALWAYS = {key: row for row in ALWAYS for key in (*row.ids, row.name)}

KSERVE = Compat.parse("kserve")
BETTER = Compat.parse("better")
