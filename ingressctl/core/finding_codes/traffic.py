"""Findings IC3xxx: traffic splits, tags and route evaluation."""

from __future__ import annotations

from ingressctl.core.finding_codes import codes
from ingressctl.core.finding_codes.definition import FindingDefinition

DEFINITIONS = (
    FindingDefinition(
        codes.NO_USABLE_RUNTIME,
        "error",
        "no usable runtime",
        "{text}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.TAG_HOST_TOO_LONG,
        "error",
        "tag host too long",
        "tag {tag} produces the host label {label!r} with {length} characters: must be no more "
        "than 63 characters; the untagged route is kept",
        "shorten the name, or remove the enable-tag-routing annotation",
    ),
    FindingDefinition(
        codes.CANARY_PERCENT_IGNORED,
        "error",
        "canaryTrafficPercent ignored",
        "canaryTrafficPercent has no effect in Standard mode, where only spec.canary splits "
        "traffic; the new model receives all traffic at once",
        "use spec.canary, or deploy in Knative mode",
    ),
    FindingDefinition(
        codes.SPEC_CANARY_IGNORED,
        "warning",
        "spec.canary ignored",
        "spec.canary has no effect in Knative mode",
        "use predictor.canaryTrafficPercent, or deploy in Standard mode",
    ),
    FindingDefinition(
        codes.CANARY_BEHIND_TRANSFORMER,
        "warning",
        "canary behind a transformer",
        "the transformer calls the stable predictor directly, so requests through the transformer "
        "never reach a canary",
        "{remedy}",
    ),
    FindingDefinition(
        codes.TAG_ROUTING_IGNORED,
        "warning",
        "tag routing ignored",
        "annotation {annotation} has no effect in Standard mode",
        "enable the compatibility switch tag-routing, or use Knative mode",
    ),
    FindingDefinition(
        codes.TIMEOUT_EXCEEDS_MAXIMUM,
        "error",
        "timeout exceeds Knative's maximum",
        "{component}.timeout of {wanted} seconds exceeds {setting} ({most}), so Knative rejects "
        "the revision",
        "raise {setting} in ConfigMap config-defaults, or lower the timeout",
    ),
    FindingDefinition(
        codes.INVALID_TRAFFIC_WEIGHTS,
        "warning",
        "invalid traffic weights",
        "the weights of rule {rule} are {weights}; they must add up to 100 and none may be "
        "negative, or the actual split differs from the configured one",
        "lower trafficPercent in spec.canary so that the total does not exceed 100",
    ),
    FindingDefinition(
        codes.KNATIVE_SPLIT_CHANGES,
        "info",
        "traffic split changes in the Knative Service",
        "the traffic split changes from {old} to {new}; it is set in {service}, not in the routes",
        "use --write routes,workloads to see the object, or explain --assume ready to trace a "
        "request",
    ),
    FindingDefinition(
        codes.CANARY_BEFORE_FIRST_ROLLOUT,
        "info",
        "canary percentage before the first rollout",
        "canaryTrafficPercent {percent} has no effect yet: {service} has no known rolled-out "
        "revision, so the first revision receives all traffic",
        "roll out a first revision, then set the percentage together with the new model",
    ),
    FindingDefinition(
        codes.TAG_HAS_NO_HOST,
        "warning",
        "tag has no host",
        "tag {tag} has no host of its own: {text}",
        "send the header '{header}: {tag}' instead, or shorten the names or change domainTemplate",
    ),
    FindingDefinition(
        codes.CANARIES_BYPASSED_IN_CLUSTER,
        "warning",
        "in-cluster traffic bypasses the canaries",
        "requests from {caller} go directly to the stable predictor and never reach a canary",
        "{remedy}",
    ),
    FindingDefinition(
        codes.IN_CLUSTER_SPLIT_UNAVAILABLE,
        "warning",
        "in-cluster split unavailable",
        "annotation {annotation} has no effect: {reason}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.GATEWAY_REQUIRES_LOGIN,
        "warning",
        "gateway requires a login",
        "{policy} authorizes every request at {entry} through {login}; requests without a session "
        "or token get a 302 redirect to the login page",
        "send a token that {login} accepts in an Authorization: Bearer header",
    ),
    FindingDefinition(
        codes.POLICY_BLOCKS_KNATIVE_PROBES,
        "error",
        "policy blocks Knative probes",
        "{policy} allows only requests with {needs}, so it denies activator and autoscaler probes "
        "from namespace {knative} (RBAC: access denied); the service stays Unknown or unreachable",
        "add a rule that allows source namespace {knative} to reach {paths}, and keep the "
        "existing rules",
    ),
    FindingDefinition(
        codes.NOT_EVALUATED,
        "warning",
        "policy or filter not evaluated",
        "{what} is not evaluated, so the actual result may differ",
        "",
    ),
    FindingDefinition(
        codes.INVALID_REGEX,
        "error",
        "invalid regular expression",
        "{text}",
        "rewrite the expression in RE2 syntax, or match by exact path or prefix",
    ),
    FindingDefinition(
        codes.DESTINATION_NOT_QUALIFIED,
        "warning",
        "destination host not fully qualified",
        "Istio does not expand destination host {host}, so it matches no service and requests "
        "return 503",
        "use {full}",
    ),
    FindingDefinition(
        codes.BACKEND_NOT_IN_INPUT,
        "warning",
        "backend not in the input",
        "{backend}; the gateway returns {status} for requests sent to this backend",
        "add the Service, or correct the name or port",
    ),
    FindingDefinition(
        codes.ROUTING_LOOP,
        "warning",
        "routing loop",
        "{entry} forwards requests for host {host} back to itself",
        "change the Host rewrite of {rule}",
    ),
    FindingDefinition(
        codes.POLICY_DENIES_REQUEST,
        "warning",
        "policy denies the request",
        "{policy} {why}; the request fails with 403 (RBAC: access denied)",
        "send the credentials that the policy expects, or change the policy",
    ),
    FindingDefinition(
        codes.EARLIER_TIMEOUT_SHORTER,
        "warning",
        "earlier hop has a shorter timeout",
        "{tight} times out after {limit}, although {patient} would wait {longer}",
        "raise the timeout of {tight}, or lower that of {patient}",
    ),
    FindingDefinition(
        codes.IMPLICIT_RETRIES,
        "warning",
        "implicit retries",
        "{entry} retries a failed {method} up to {attempts} times, so the model may process a "
        "request more than once",
        "set {setting}: 0 in {rule}",
    ),
    FindingDefinition(
        codes.SUBSET_NOT_DEFINED,
        "warning",
        "subset not defined",
        "no DestinationRule in the input defines subset {subset} of {host}; without one, the "
        "gateway returns 503",
        "add the subset to the host's DestinationRule, or correct its name",
    ),
    FindingDefinition(
        codes.DELEGATE_NOT_APPLIED,
        "warning",
        "delegate not applied",
        "{rule} delegates to {delegate}, but {why}",
        "provide a delegate that has no hosts, is exported to this namespace and only narrows "
        "the root's match",
    ),
    FindingDefinition(
        codes.DOMAIN_NOT_CLAIMED,
        "warning",
        "domain not claimed",
        "Knative serves {host} only with a ClusterDomainClaim for namespace {namespace}, and {why}",
        "create a ClusterDomainClaim named {host} with spec.namespace {namespace}, or map another "
        "domain",
    ),
    FindingDefinition(
        codes.LOCAL_GATEWAYS_DIFFER,
        "warning",
        "KServe and Knative use different local gateways",
        "requests are forwarded to {entry}, but Knative binds its routes to {local}, so they "
        "return 404",
        "set ingress.localGateway and ingress.localGatewayService to the local gateway in "
        "config-istio",
    ),
    FindingDefinition(
        codes.HOST_NOT_REWRITTEN_FOR_KNATIVE,
        "warning",
        "Host not rewritten for Knative",
        "{backend} leads to {entry}, where the input has no route for host {host}",
        "rewrite the Host header to {backend}",
    ),
    FindingDefinition(
        codes.AUTHORIZATION_RESULT_UNKNOWN,
        "info",
        "authorization result unknown",
        "it is unknown whether the request passes {policy}: {why}",
        "",
    ),
    FindingDefinition(
        codes.ROUTE_NOT_EXPORTED,
        "warning",
        "route may not be exported to the gateway",
        "exportTo must include the namespace of the pods of {entry}, which is unknown",
        "add the gateway's Deployment or Service to the input",
    ),
    FindingDefinition(
        codes.ROUTES_UNKNOWN,
        "info",
        "routes of an object unknown",
        "the routes of this object are not fully known: {text}",
        "check this object separately; the results for other objects do not include it",
    ),
    FindingDefinition(
        codes.INVALID_ROUTE, "error", "invalid route", "{judge} rejects {text}", "{remedy}"
    ),
    FindingDefinition(
        codes.LOCAL_GATEWAY_NOT_CONFIGURED,
        "warning",
        "local gateway not configured",
        "Knative mode forwards requests to the local gateway, but ingress.{setting} is not set, "
        "so all of them fail",
        "set {setting} in the ingress key of inferenceservice-config, such as {example}",
    ),
    FindingDefinition(
        codes.BACKEND_PORT_NOT_FOUND,
        "error",
        "backend port not found",
        "{service} has no port {port} (available: {present}), so requests to it fail",
        "use a port that the Service exposes",
    ),
    FindingDefinition(
        codes.BACKEND_RENAMED,
        "info",
        "backend renamed",
        "requests for {old} now go to {new}",
        "update clients and dashboards that use the old name",
    ),
    FindingDefinition(
        codes.REFERENCE_TO_RENAMED_BACKEND,
        "warning",
        "reference to a renamed backend",
        "the route still points to {old}, which is renamed to {new}; requests will return 404",
        "update the route to use the new name",
    ),
    FindingDefinition(
        codes.ORPHANED_KNATIVE_SERVICE,
        "warning",
        "orphaned Knative Service",
        "{old} was replaced by {new} and is no longer managed",
        "delete the old Knative Service once the new one is ready",
    ),
    FindingDefinition(
        codes.EXTERNALNAME_BACKEND,
        "warning",
        "ExternalName backend",
        "{service} has type ExternalName, which {gateway} {verdict}",
        "{remedy}",
    ),
    FindingDefinition(
        codes.URL_STOPS_ANSWERING,
        "warning",
        "URL stops answering",
        "{urls} will stop answering",
        "see preview -o traffic; if this is intended, accept the change, or pass --ignore IC3501",
    ),
    FindingDefinition(
        codes.PRIVATE_SERVICE_BECOMES_PUBLIC,
        "warning",
        "private service becomes public",
        "{urls} will expose what was only reachable inside the cluster",
        "see preview -o traffic; if this is intended, accept the change, or pass --ignore IC3502",
    ),
    FindingDefinition(
        codes.TRAFFIC_CHANGES_UNKNOWN,
        "warning",
        "traffic changes unknown",
        "the routes of this object cannot be compared: {text}",
        "review this object's change yourself; the traffic report covers all other objects",
    ),
)
