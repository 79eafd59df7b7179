"""Findings IC3xxx: traffic splits, tags and route evaluation."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

NO_USABLE_RUNTIME = define(
    "IC3001",
    "error",
    "no usable runtime",
    "{text}",
    "{remedy}",
)

TAG_HOST_TOO_LONG = define(
    "IC3201",
    "error",
    "tag host too long",
    "tag {tag} produces the host label {label!r} with {length} characters: must be no more "
    "than 63 characters; the untagged route is kept",
    "shorten the name, or remove the enable-tag-routing annotation",
)

CANARY_PERCENT_IGNORED = define(
    "IC3202",
    "error",
    "canaryTrafficPercent ignored",
    "canaryTrafficPercent has no effect in Standard mode, where only spec.canary splits "
    "traffic; the new model receives all traffic at once",
    "use spec.canary, or deploy in Knative mode",
)

SPEC_CANARY_IGNORED = define(
    "IC3203",
    "warning",
    "spec.canary ignored",
    "spec.canary has no effect in Knative mode",
    "use predictor.canaryTrafficPercent, or deploy in Standard mode",
)

CANARY_BEHIND_TRANSFORMER = define(
    "IC3204",
    "warning",
    "canary behind a transformer",
    "the transformer calls the stable predictor directly, so requests through the transformer "
    "never reach a canary",
    "{remedy}",
)

TAG_ROUTING_IGNORED = define(
    "IC3205",
    "warning",
    "tag routing ignored",
    "annotation {annotation} has no effect in Standard mode",
    "enable the compatibility switch tag-routing, or use Knative mode",
)

TIMEOUT_EXCEEDS_MAXIMUM = define(
    "IC3210",
    "error",
    "timeout exceeds Knative's maximum",
    "{component}.timeout of {wanted} seconds exceeds {setting} ({most}), so Knative rejects "
    "the revision",
    "raise {setting} in ConfigMap config-defaults, or lower the timeout",
)

INVALID_TRAFFIC_WEIGHTS = define(
    "IC3211",
    "warning",
    "invalid traffic weights",
    "the weights of rule {rule} are {weights}; they must add up to 100 and none may be "
    "negative, or the actual split differs from the configured one",
    "lower trafficPercent in spec.canary so that the total does not exceed 100",
)

KNATIVE_SPLIT_CHANGES = define(
    "IC3220",
    "info",
    "traffic split changes in the Knative Service",
    "the traffic split changes from {old} to {new}; it is set in {service}, not in the routes",
    "use --write routes,workloads to see the object, or explain --assume ready to trace a request",
)

CANARY_BEFORE_FIRST_ROLLOUT = define(
    "IC3221",
    "info",
    "canary percentage before the first rollout",
    "canaryTrafficPercent {percent} has no effect yet: {service} has no known rolled-out "
    "revision, so the first revision receives all traffic",
    "roll out a first revision, then set the percentage together with the new model",
)

TAG_HAS_NO_HOST = define(
    "IC3222",
    "warning",
    "tag has no host",
    "tag {tag} has no host of its own: {text}",
    "send the header '{header}: {tag}' instead, or shorten the names or change domainTemplate",
)

CANARIES_BYPASSED_IN_CLUSTER = define(
    "IC3230",
    "warning",
    "in-cluster traffic bypasses the canaries",
    "requests from {caller} go directly to the stable predictor and never reach a canary",
    "{remedy}",
)

IN_CLUSTER_SPLIT_UNAVAILABLE = define(
    "IC3231",
    "warning",
    "in-cluster split unavailable",
    "annotation {annotation} has no effect: {reason}",
    "{remedy}",
)

GATEWAY_REQUIRES_LOGIN = define(
    "IC3301",
    "warning",
    "gateway requires a login",
    "{policy} authorizes every request at {entry} through {login}; requests without a session "
    "or token get a 302 redirect to the login page",
    "send a token that {login} accepts in an Authorization: Bearer header",
)

POLICY_BLOCKS_KNATIVE_PROBES = define(
    "IC3302",
    "error",
    "policy blocks Knative probes",
    "{policy} allows only requests with {needs}, so it denies activator and autoscaler probes "
    "from namespace {knative} (RBAC: access denied); the service stays Unknown or unreachable",
    "add a rule that allows source namespace {knative} to reach {paths}, and keep the "
    "existing rules",
)

NOT_EVALUATED = define(
    "IC3304",
    "warning",
    "policy or filter not evaluated",
    "{what} is not evaluated, so the actual result may differ",
    "",
)

INVALID_REGEX = define(
    "IC3305",
    "error",
    "invalid regular expression",
    "{text}",
    "rewrite the expression in RE2 syntax, or match by exact path or prefix",
)

DESTINATION_NOT_QUALIFIED = define(
    "IC3306",
    "warning",
    "destination host not fully qualified",
    "Istio does not expand destination host {host}, so it matches no service and requests "
    "return 503",
    "use {full}",
)

BACKEND_NOT_IN_INPUT = define(
    "IC3307",
    "warning",
    "backend not in the input",
    "{backend}; the gateway returns {status} for requests sent to this backend",
    "add the Service, or correct the name or port",
)

ROUTING_LOOP = define(
    "IC3308",
    "warning",
    "routing loop",
    "{entry} forwards requests for host {host} back to itself",
    "change the Host rewrite of {rule}",
)

POLICY_DENIES_REQUEST = define(
    "IC3309",
    "warning",
    "policy denies the request",
    "{policy} {why}; the request fails with 403 (RBAC: access denied)",
    "send the credentials that the policy expects, or change the policy",
)

EARLIER_TIMEOUT_SHORTER = define(
    "IC3310",
    "warning",
    "earlier hop has a shorter timeout",
    "{tight} times out after {limit}, although {patient} would wait {longer}",
    "raise the timeout of {tight}, or lower that of {patient}",
)

IMPLICIT_RETRIES = define(
    "IC3311",
    "warning",
    "implicit retries",
    "{entry} retries a failed {method} up to {attempts} times, so the model may process a "
    "request more than once",
    "set {setting}: 0 in {rule}",
)

SUBSET_NOT_DEFINED = define(
    "IC3320",
    "warning",
    "subset not defined",
    "no DestinationRule in the input defines subset {subset} of {host}; without one, the "
    "gateway returns 503",
    "add the subset to the host's DestinationRule, or correct its name",
)

DELEGATE_NOT_APPLIED = define(
    "IC3321",
    "warning",
    "delegate not applied",
    "{rule} delegates to {delegate}, but {why}",
    "provide a delegate that has no hosts, is exported to this namespace and only narrows "
    "the root's match",
)

DOMAIN_NOT_CLAIMED = define(
    "IC3322",
    "warning",
    "domain not claimed",
    "Knative serves {host} only with a ClusterDomainClaim for namespace {namespace}, and {why}",
    "create a ClusterDomainClaim named {host} with spec.namespace {namespace}, or map another "
    "domain",
)

LOCAL_GATEWAYS_DIFFER = define(
    "IC3323",
    "warning",
    "KServe and Knative use different local gateways",
    "requests are forwarded to {entry}, but Knative binds its routes to {local}, so they "
    "return 404",
    "set ingress.localGateway and ingress.localGatewayService to the local gateway in config-istio",
)

HOST_NOT_REWRITTEN_FOR_KNATIVE = define(
    "IC3324",
    "warning",
    "Host not rewritten for Knative",
    "{backend} leads to {entry}, where the input has no route for host {host}",
    "rewrite the Host header to {backend}",
)

AUTHORIZATION_RESULT_UNKNOWN = define(
    "IC3325",
    "info",
    "authorization result unknown",
    "it is unknown whether the request passes {policy}: {why}",
    "",
)

ROUTE_NOT_EXPORTED = define(
    "IC3326",
    "warning",
    "route may not be exported to the gateway",
    "exportTo must include the namespace of the pods of {entry}, which is unknown",
    "add the gateway's Deployment or Service to the input",
)

ROUTES_UNKNOWN = define(
    "IC3327",
    "info",
    "routes of an object unknown",
    "the routes of this object are not fully known: {text}",
    "check this object separately; the results for other objects do not include it",
)

INVALID_ROUTE = define("IC3328", "error", "invalid route", "{judge} rejects {text}", "{remedy}")

LOCAL_GATEWAY_NOT_CONFIGURED = define(
    "IC3329",
    "warning",
    "local gateway not configured",
    "Knative mode forwards requests to the local gateway, but ingress.{setting} is not set, "
    "so all of them fail",
    "set {setting} in the ingress key of inferenceservice-config, such as {example}",
)

BACKEND_PORT_NOT_FOUND = define(
    "IC3401",
    "error",
    "backend port not found",
    "{service} has no port {port} (available: {present}), so requests to it fail",
    "use a port that the Service exposes",
)

BACKEND_RENAMED = define(
    "IC3402",
    "info",
    "backend renamed",
    "requests for {old} now go to {new}",
    "update clients and dashboards that use the old name",
)

REFERENCE_TO_RENAMED_BACKEND = define(
    "IC3403",
    "warning",
    "reference to a renamed backend",
    "the route still points to {old}, which is renamed to {new}; requests will return 404",
    "update the route to use the new name",
)

ORPHANED_KNATIVE_SERVICE = define(
    "IC3404",
    "warning",
    "orphaned Knative Service",
    "{old} was replaced by {new} and is no longer managed",
    "delete the old Knative Service once the new one is ready",
)

EXTERNALNAME_BACKEND = define(
    "IC3405",
    "warning",
    "ExternalName backend",
    "{service} has type ExternalName, which {gateway} {verdict}",
    "{remedy}",
)

URL_STOPS_ANSWERING = define(
    "IC3501",
    "warning",
    "URL stops answering",
    "{urls} will stop answering",
    "see preview -o traffic; if this is intended, accept the change, or pass --ignore IC3501",
)

PRIVATE_SERVICE_BECOMES_PUBLIC = define(
    "IC3502",
    "warning",
    "private service becomes public",
    "{urls} will expose what was only reachable inside the cluster",
    "see preview -o traffic; if this is intended, accept the change, or pass --ignore IC3502",
)

TRAFFIC_CHANGES_UNKNOWN = define(
    "IC3503",
    "warning",
    "traffic changes unknown",
    "the routes of this object cannot be compared: {text}",
    "review this object's change yourself; the traffic report covers all other objects",
)
