"""Differences from KServe in an InferenceService's routes and status."""

from ingressctl.api.switches import Switch
from ingressctl.core.compat.difference_tables.difference import Difference

DIFFERENCES = (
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
        "Removed timeouts, labels and annotations stay on HTTPRoutes. From 0.16 to 0.21, so do "
        "removed hostnames.",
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
        (Switch.INGRESS_ADDITIONAL_DOMAINS,),
        "A service's Ingress ignores additionalIngressDomains.",
        "The Ingress serves the service's host in each additional domain.",
        "Clients can move to another domain while the old one still answers.",
    ),
    Difference(
        (Switch.PATH_PREFIX_ROUTING, "F12"),
        "An HTTPRoute path route never matches below its prefix, and its catch-all rule captures "
        "the whole shared domain. In every release, status.url has the service's own host.",
        "The HTTPRoute NAME-path matches and removes the prefix, on the shared host only. "
        "status.url has the path.",
        "Path routing works without affecting the rest of the domain.",
        adopted="0.22",
    ),
    Difference(
        (Switch.SPLIT_PREDICTOR_ONLY, "F46"),
        "Before its release, 0.21 also applied canary weights to explainer and transformer rules.",
        "Only rules that route to the predictor are split.",
        "Raw input must not bypass the transformer.",
        adopted="0.21",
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
        "A component is routed at the host that its status URL names. A host that KServe routed "
        "stays.",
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
        "ingressGateway is optional. Commands warn if a VirtualService needs it.",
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
        "A promotion deletes the previous backend before routes and callers have moved, and a "
        "Service changes its target port before the pods do.",
        "The previous pods keep serving until their successors have rolled out. Pods get a "
        "preStop delay and the time to finish their requests.",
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
        "The stable predictor keeps its pods unless a canary lacks room. A canary scales as the "
        "predictor does, and its share rises as its pods become ready.",
        "No version may get more traffic than its pods can carry, also after an abort.",
    ),
    Difference(
        (Switch.SPLIT_IN_CLUSTER,),
        "In Standard mode, calls from inside the cluster reach only the stable predictor.",
        "A service with a canary gets an in-cluster address whose calls are split, and its "
        "transformer and graphs move there. The status reports the callers that are not split.",
        "A canary that serves nothing must not look proven.",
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
        "Only an ingressDomain of svc.cluster.local is private, and localGatewayService is used "
        "as written.",
        "An ingressDomain of svc.CLUSTER_DOMAIN is private too, and a localGatewayService in "
        "svc.cluster.local is moved to the cluster domain.",
        "Not every cluster uses cluster.local.",
    ),
    Difference(
        (Switch.REPORT_MISSING_PREDICTOR,),
        "A predictor without an implementation is rejected with a Go panic.",
        "A predictor without an implementation is rejected with a validation error.",
        "The user can see what to fix.",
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
        "has. A Service that KServe created keeps its ports.",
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
        "Until a new revision is ready, its traffic goes to the latest ready one, even if that is "
        "a canary which was just reverted. After a stop, the canary is the only revision.",
        "That traffic stays with the last rolled-out revision, which returns after a stop.",
        "A revision must not gain traffic unless the manifest asks for it.",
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
        (Switch.LABEL_ROUTES,),
        "The routes of a service or graph have no label in common.",
        "They have the label serving.kserve.io/inferenceservice or "
        "serving.kserve.io/inferencegraph, as do the routes of their DomainMappings.",
        "One selector attaches a gateway's policy to every host and path.",
    ),
    Difference(
        (Switch.LIFT_GATEWAY_TIMEOUT,),
        "disableHTTPRouteTimeout omits the timeout, so Envoy Gateway applies its default of 15 s.",
        "HTTPRoutes that Envoy Gateway serves get the timeout 0s instead.",
        "Disabling the timeout must not shorten it.",
    ),
    Difference(
        (Switch.VALIDATE_PREDICTOR_NAMES,),
        "Predictor and canary names are not validated, so their Services can fail to be created.",
        "Predictor and canary names must produce valid Service names.",
        "The user sees the error before anything is created.",
    ),
    Difference(
        (Switch.KEEP_MULTINODE_WORKERS, "W18"),
        "Canary cleanup deletes the headless Services that running multi-node pods use.",
        "The headless Services of a multi-node predictor stay until their pods are replaced.",
        "The old head and workers must find each other during an update.",
    ),
)
