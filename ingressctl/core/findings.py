"""The table of finding codes. Numbers are never reused.

Ranges: 1xxx input, 2xxx names and domains, 3xxx traffic and tags, 4xxx provider limitations, 5xxx
missing cluster resources, 6xxx graphs, 7xxx rollout.
"""

from __future__ import annotations

from dataclasses import dataclass
from string import Formatter

from ingressctl.core.outcome import Finding, Level


@dataclass(frozen=True, slots=True)
class FindingDefinition:
    """The level and texts of a finding code.

    `template` and `help` are format strings that take the finding's arguments. `reports` identifies
    the upstream problem reports that the finding addresses.
    """

    code: str
    level: Level
    title: str
    template: str
    help: str = ""
    reports: tuple[str, ...] = ()


def _index_by_code(*rows: FindingDefinition) -> dict[str, FindingDefinition]:
    table = {row.code: row for row in rows}
    assert len(table) == len(rows), "duplicate finding code"
    return table


TABLE: dict[str, FindingDefinition] = _index_by_code(
    FindingDefinition(
        "IC1501",
        "info",
        "unused suppression",
        "suppression {written} matches no finding",
        "remove the suppression",
    ),
    FindingDefinition(
        "IC1502",
        "warning",
        "duplicate object",
        "the object is also defined at {earlier}; this later definition is used",
        "remove one of the definitions",
    ),
    FindingDefinition(
        "IC1102",
        "error",
        "invalid configuration",
        "{text}",
        "fix key {key} of ConfigMap {namespace}/{name}",
    ),
    FindingDefinition(
        "IC1103",
        "warning",
        "unknown configuration key",
        "unknown key {unknown!r} in {key}{guess}",
        "correct or remove the key; unknown keys are ignored",
        ("F112",),
    ),
    FindingDefinition(
        "IC1104",
        "warning",
        "setting inside _example",
        "{setting} is set only inside _example, where it has no effect",
        "move the setting out of _example",
        ("F112",),
    ),
    FindingDefinition(
        "IC1105",
        "warning",
        "configuration key with wrong capitalization",
        "key {written!r} in {key} {means}",
        "set the key once, using KServe's capitalization",
        ("F112",),
    ),
    FindingDefinition(
        "IC1106",
        "warning",
        "setting partly ignored",
        "{part!r} in {key} is ignored: {why}",
        "correct or remove the value",
        ("F112",),
    ),
    FindingDefinition(
        "IC1120",
        "warning",
        "unknown field",
        "{kind} has no field {name!r}{guess}; the API server drops unknown fields",
        "correct or remove the field",
    ),
    FindingDefinition(
        "IC1121",
        "warning",
        "unknown kind",
        "unknown kind {written} is ignored; did you mean {meant}?",
        "use {meant}",
    ),
    FindingDefinition(
        "IC1122",
        "error",
        "unsupported API version",
        "{kind} is not served in version {written}; the API server would reject the object",
        "use apiVersion: {right}",
    ),
    FindingDefinition(
        "IC1123",
        "info",
        "unsupported kind",
        "ingressctl does not generate routes for {kind} yet",
        "check this object's hosts separately; the output does not include them",
    ),
    FindingDefinition(
        "IC1150",
        "warning",
        "unknown annotation",
        "unknown annotation {annotation} is ignored",
        "{remedy}",
    ),
    FindingDefinition(
        "IC1201",
        "warning",
        "unknown deployment mode",
        "annotation {annotation} is ignored: {value!r} is not a deployment mode",
        "use Standard or Knative (or their former names, RawDeployment and Serverless)",
    ),
    FindingDefinition(
        "IC1601",
        "warning",
        "deployment mode cannot change",
        "annotation {annotation} requests {asked} mode, but the service stays in {kept} mode, as "
        "recorded in its status",
        "delete and recreate the service to change its mode, or revert the annotation",
    ),
    FindingDefinition(
        "IC1202",
        "warning",
        "no default deployment mode",
        "inferenceservice-config has no deploy key; assuming Knative mode",
        "set deploy.defaultDeploymentMode",
    ),
    FindingDefinition(
        "IC1303",
        "warning",
        "configuration key ignored",
        "key {key} cannot be parsed; using its defaults",
        "fix the JSON in this key",
        ("F112",),
    ),
    FindingDefinition(
        "IC1203",
        "info",
        "default runtime assumed",
        "the input has no ClusterServingRuntime; assuming KServe's default runtime {runtime}",
        "add the cluster's runtimes to the input to see the actual images",
    ),
    FindingDefinition(
        "IC1204",
        "info",
        "storage container assumed",
        "KServe has no built-in support for {uri}; assuming a ClusterStorageContainer handles it",
        "add the cluster's ClusterStorageContainers to the input, or correct the URI",
    ),
    FindingDefinition(
        "IC1401",
        "warning",
        "object needs KServe",
        "{what} is served only by {controller}, which ingressctl does not replace",
        "keep that controller running, or migrate the object before you remove it",
    ),
    FindingDefinition(
        "IC1402",
        "warning",
        "workload setting has no effect",
        "{text}",
        "{remedy}",
    ),
    FindingDefinition(
        "IC1304",
        "error",
        "reconcile failed",
        "{text}",
        "fix the reported problem; nothing is generated for this object until then",
    ),
    FindingDefinition("IC1301", "error", "wrong field type", "{text}", "correct the field"),
    FindingDefinition(
        "IC1302",
        "error",
        "rejected at admission",
        "{text}",
        "{remedy}",
        ("F6", "F52"),
    ),
    FindingDefinition(
        "IC2001",
        "error",
        "invalid host",
        "{text}",
        "shorten the name or namespace, or change domainTemplate",
        ("F3", "F51", "F91"),
    ),
    FindingDefinition(
        "IC2002",
        "error",
        "invalid path template",
        "{text}",
        "fix pathTemplate so that it renders a path that includes the namespace",
        ("F50",),
    ),
    FindingDefinition(
        "IC1110",
        "error",
        "unrecognized visibility label",
        "{key} is {value!r}, which is not a recognized visibility setting; the object is public",
        "set the label {right}: cluster-local",
        ("F23",),
    ),
    FindingDefinition(
        "IC1111",
        "error",
        "visibility label for the wrong deployment mode",
        "label {written} is ignored in this deployment mode; the object is public",
        "set the label {right}: cluster-local",
        ("F23",),
    ),
    FindingDefinition(
        "IC1112",
        "warning",
        "visibility label that KServe would ignore",
        "label {written} belongs to the other deployment mode; ingressctl honours it, but KServe "
        "would make the object public",
        "also set the label {right}: cluster-local",
        ("F23",),
    ),
    FindingDefinition(
        "IC1113",
        "warning",
        "visibility setting has no effect",
        "{key} is {value!r}, which has no effect; the object is public by default",
        "remove the setting; only the label {right}: cluster-local changes visibility",
        ("F23",),
    ),
    FindingDefinition(
        "IC2003",
        "error",
        "name too long",
        "object name {name} has {length} characters: must be no more than 63 characters",
        "shorten the name of the service",
        ("F91",),
    ),
    FindingDefinition(
        "IC2004",
        "error",
        "object name conflict",
        "{kind} {namespace}/{name} is generated by both {holder} and {other}; it is created only "
        "for the first",
        "rename one of the owners, or the canary or predictor that the name is derived from",
    ),
    FindingDefinition(
        "IC2010",
        "warning",
        "URL scheme does not match Knative",
        "urlScheme is {wanted} but Knative serves {url}, so the published URL has the wrong scheme",
        "set ingress.urlScheme to {scheme}",
        ("F13",),
    ),
    FindingDefinition(
        "IC2610",
        "warning",
        "URL scheme does not match the gateway",
        "urlScheme is {wanted} but gateway {gateway} serves only {scheme}, so the published URL "
        "has the wrong scheme",
        "set ingress.urlScheme to {scheme}",
        ("F13",),
    ),
    FindingDefinition(
        "IC2011",
        "warning",
        "domain makes the service cluster-local",
        "the service is not labelled cluster-local, but config-domain puts its URL {url} under "
        "{domain}, so no external gateway routes to it",
        "add a public domain to ConfigMap config-domain",
        ("F1",),
    ),
    FindingDefinition(
        "IC2201",
        "error",
        "route shadowed by another route",
        "{winner} {rank} {loser} and has the same match for host {host} at {entry}, so {loser} "
        "receives none of those requests",
        "delete one of the routes, or change its host",
        ("F101", "F4"),
    ),
    FindingDefinition(
        "IC2202",
        "error",
        "wildcard route hidden by an exact host",
        "{by} declares host {host} at gateway {gateway}, so {hidden} (host {star}) no longer "
        "applies to it; paths of {host} without a matching rule return 404",
        "set the hosts for path-based routing in ingress.pathTemplateHosts, or use a dedicated "
        "domain",
        ("F8",),
    ),
    FindingDefinition(
        "IC2203",
        "error",
        "rules shadowed by an older prefix",
        "{winner} {rank} and matches {broad} on host {host} at gateway {gateway}, so rules of "
        "{loser} are unreachable",
        "end the older prefix with a slash, or change the host of one of the routes",
        ("F9", "F100"),
    ),
    FindingDefinition(
        "IC2204",
        "warning",
        "unreachable rule",
        "rule {rule} is unreachable because {winner} matches its requests first",
        "in a VirtualService, put the more specific rule first; otherwise change the match or host",
    ),
    FindingDefinition(
        "IC2701",
        "error",
        "host not allowed in the namespace",
        "namespace {namespace} may not use host {host}; its allowed suffixes are: {allowed}",
        "use an allowed host, or ask an administrator to extend ingress.tenants",
    ),
    FindingDefinition(
        "IC2702",
        "warning",
        "annotation not allowed in the namespace",
        "annotation {annotation} is not copied to routes, because namespace {namespace} may not "
        "use it",
        "remove the annotation, or ask an administrator to allow it in ingress.tenants",
    ),
    FindingDefinition(
        "IC2501",
        "error",
        "invalid KIngress",
        "{text}",
        "correct the field; the existing routes stay until then",
    ),
    FindingDefinition(
        "IC2502",
        "error",
        "KIngress cannot be served",
        "{text}",
        "correct the object that the message names",
    ),
    FindingDefinition(
        "IC2503",
        "error",
        "KIngress host conflict",
        "host {host} belongs to {holder}",
        "change the host, or delete the other KIngress",
    ),
    FindingDefinition(
        "IC2504",
        "warning",
        "KIngress backend not found",
        "{service} does not exist, so its share of the requests fails",
        "create the Service or remove the split",
    ),
    FindingDefinition(
        "IC2505",
        "error",
        "unusable KIngress certificate",
        "{text}",
        "store a certificate and its key in tls.crt and tls.key of the Secret",
    ),
    FindingDefinition(
        "IC2506",
        "warning",
        "cluster-local host in a public rule",
        "{hosts} is served only inside the cluster, although its rule is ExternalIP",
        "move the host to a rule with visibility ClusterLocal",
    ),
    FindingDefinition(
        "IC2507",
        "warning",
        "unknown ingress class",
        "the KIngress {problem}, so ingressctl does not serve it",
        "set the annotation to {classes}, unless another adapter serves this class",
    ),
    FindingDefinition(
        "IC2301",
        "error",
        "cluster-local host on a public gateway",
        "the route would expose cluster-local hosts {hosts} on a public gateway; that binding was "
        "removed",
        "report this as a bug in the source or template that generated the route",
    ),
    FindingDefinition(
        "IC3211",
        "warning",
        "invalid traffic weights",
        "the weights of rule {rule} add up to {total}; they must be non-negative and total 100, "
        "or the actual split differs from the configured one",
        "lower trafficPercent in spec.canary so that the total does not exceed 100",
        ("F94", "F98"),
    ),
    FindingDefinition(
        "IC3202",
        "error",
        "canaryTrafficPercent ignored",
        "canaryTrafficPercent has no effect in Standard mode, where only spec.canary splits "
        "traffic; the new model receives all traffic at once",
        "use spec.canary, or deploy in Knative mode",
        ("F6",),
    ),
    FindingDefinition(
        "IC3203",
        "warning",
        "spec.canary ignored",
        "spec.canary has no effect in Knative mode",
        "use predictor.canaryTrafficPercent, or deploy in Standard mode",
        ("F6",),
    ),
    FindingDefinition(
        "IC3204",
        "warning",
        "canary behind a transformer",
        "the transformer calls the stable predictor directly, so requests through the transformer "
        "never reach a canary",
        "{remedy}",
        ("F46",),
    ),
    FindingDefinition(
        "IC3205",
        "warning",
        "tag routing ignored",
        "annotation {annotation} has no effect in Standard mode",
        "enable the compatibility switch tag-routing, or use Knative mode",
        ("F28",),
    ),
    FindingDefinition(
        "IC3220",
        "info",
        "traffic split changes in the Knative Service",
        "the traffic split changes from {old} to {new}; it is set in {service}, not in the routes",
        "use --write routes,workloads to see the object, or explain --assume ready to trace a "
        "request",
    ),
    FindingDefinition(
        "IC3221",
        "info",
        "canary percentage before the first rollout",
        "canaryTrafficPercent {percent} has no effect yet: {service} has no known rolled-out "
        "revision, so the first revision receives all traffic",
        "roll out a first revision, then set the percentage together with the new model",
    ),
    FindingDefinition(
        "IC3222",
        "warning",
        "tag has no host",
        "tag {tag} has no host of its own: {text}",
        "send the header '{header}: {tag}' instead, or shorten the names or change domainTemplate",
    ),
    FindingDefinition(
        "IC3210",
        "error",
        "timeout exceeds Knative's maximum",
        "{component}.timeout of {wanted} seconds exceeds {setting} ({most}), so Knative rejects "
        "the revision",
        "raise {setting} in ConfigMap config-defaults, or lower the timeout",
        ("F5",),
    ),
    FindingDefinition(
        "IC3230",
        "warning",
        "in-cluster traffic bypasses the canaries",
        "requests from {caller} go directly to the stable predictor and never reach a canary",
        "{remedy}",
    ),
    FindingDefinition(
        "IC3231",
        "warning",
        "in-cluster split unavailable",
        "annotation {annotation} has no effect: {reason}",
        "{remedy}",
    ),
    FindingDefinition(
        "IC3401",
        "error",
        "backend port not found",
        "{service} has no port {port} (available: {present}), so requests to it fail",
        "use a port that the Service exposes",
        ("F25",),
    ),
    FindingDefinition(
        "IC3402",
        "info",
        "backend renamed",
        "requests for {old} now go to {new}",
        "update clients and dashboards that use the old name",
        ("F15",),
    ),
    FindingDefinition(
        "IC3403",
        "warning",
        "reference to a renamed backend",
        "the route still points to {old}, which is renamed to {new}; requests will return 404",
        "update the route to use the new name",
        ("F15",),
    ),
    FindingDefinition(
        "IC3404",
        "warning",
        "orphaned Knative Service",
        "{old} was replaced by {new} and is no longer managed",
        "delete the old Knative Service once the new one is ready",
        ("F15",),
    ),
    FindingDefinition(
        "IC5001",
        "error",
        "gateway not found",
        "{kind} {gateway} does not exist, so the route is not served",
        "create the gateway, or correct its name in the configuration",
        ("F54", "F55"),
    ),
    FindingDefinition(
        "IC5002",
        "info",
        "gateway not in the input",
        "gateway {gateway} is not in the input; assuming it accepts every host",
        "add the Gateway to the input, or read from the cluster, to check its listeners",
        ("F54",),
    ),
    FindingDefinition(
        "IC5003",
        "error",
        "IngressClass not found",
        "IngressClass {name} does not exist, so no controller serves the Ingress",
        "correct ingress.ingressClassName",
        ("F56", "F57"),
    ),
    FindingDefinition(
        "IC5004",
        "error",
        "GatewayClass not found",
        "gateway {gateway} uses GatewayClass {name}, which does not exist, so no controller "
        "serves it",
        "install the controller, or correct gatewayClassName",
        ("F54",),
    ),
    FindingDefinition(
        "IC5005",
        "error",
        "gateway not programmed",
        "gateway {gateway} is not {condition}: {text}",
        "fix the gateway; its routes are not served until then",
        ("F54",),
    ),
    FindingDefinition(
        "IC5006",
        "warning",
        "gateway not configured",
        "annotation {annotation} selects {name}, which is not a configured gateway (available: "
        "{offered})",
        "add the gateway to ingress.ingressGateways, or select another one",
        ("F55",),
    ),
    FindingDefinition(
        "IC5007",
        "warning",
        "Ingress generated for Istio",
        "Standard mode generates an Ingress of class {name} (ingress.ingressClassName), not a "
        "VirtualService, and no controller was found for that class",
        'for a VirtualService, set provider to {{"Standard": "istio"}} in the ingress key of '
        "inferenceservice-config; for HTTPRoutes, set {gateway_api}",
        ("F57",),
    ),
    FindingDefinition(
        "IC5008",
        "warning",
        "inconsistent gateway configuration",
        "the service is exposed at {ours} (ingressGateway), but its components are exposed at "
        "{theirs} (external-gateways in config-istio)",
        "use the same gateway in ingress.ingressGateway and config-istio",
        ("F107",),
    ),
    FindingDefinition(
        "IC5801",
        "warning",
        "host without a certificate",
        "no certificate of gateway {gateway} covers {hosts}",
        "add the names to a certificate, or change the domain template; a wildcard covers only "
        "one label",
    ),
    FindingDefinition(
        "IC5802",
        "warning",
        "unusable TLS Secret",
        "the Secret cannot serve HTTPS: {text}",
        "create it with kubectl create secret tls, or correct the reference to it",
    ),
    FindingDefinition(
        "IC5803",
        "warning",
        "published URL is redirected",
        "the published URL {url} only redirects to HTTPS, and many clients do not repeat a POST",
        'set ingress.urlScheme to "https"',
    ),
    FindingDefinition(
        "IC5601",
        "warning",
        "ingress class annotation ignored",
        "annotation {annotation} requests class {asked}, but ingress.ingressClassName is {given}; "
        "the annotation is not copied to the Ingress",
        "remove the annotation; the class comes from the configuration",
        ("F56",),
    ),
    FindingDefinition(
        "IC2101",
        "error",
        "host conflict",
        "host {host} belongs to {holder}, which is {why}",
        "rename the service or change its domain",
        ("F4", "F117"),
    ),
    FindingDefinition(
        "IC3001",
        "error",
        "no usable runtime",
        "{text}",
        "{remedy}",
    ),
    FindingDefinition(
        "IC5701",
        "error",
        "CRD not installed",
        "the cluster does not serve {kind}",
        "{remedy}",
    ),
    FindingDefinition(
        "IC5702",
        "error",
        "component not available",
        "the Deployment has no available replica",
        "see kubectl -n {namespace} describe deployment {name}, and the logs of its pods",
    ),
    FindingDefinition(
        "IC5703",
        "error",
        "controller lacks a permission",
        "ServiceAccount {account} may not {verbs} {target}",
        "run helm upgrade to restore the chart's roles, or grant the permission",
    ),
    FindingDefinition(
        "IC5704",
        "error",
        "configuration not found",
        "the controller's ConfigMap does not exist, so it uses KServe's defaults",
        "set the chart value configuration.create, or correct configNamespace",
    ),
    FindingDefinition(
        "IC5705",
        "info",
        "installation not fully checked",
        "could not check {aspect}: {reason}",
        "ask a cluster administrator to run ingressctl check",
    ),
    FindingDefinition(
        "IC5706",
        "error",
        "configured gateway not found",
        "the configuration selects this for provider {provider}, but it does not exist",
        "create it, set the chart value gatewayResource.create, or correct the ingress key of "
        "inferenceservice-config",
    ),
    FindingDefinition(
        "IC5707",
        "warning",
        "Envoy gateway not deployed",
        "provider envoy is enabled, but the release has no gateway Deployment",
        "set the chart value gateway.enabled, unless you run Envoy yourself",
    ),
    FindingDefinition(
        "IC5708",
        "warning",
        "gateway has no external address",
        "the LoadBalancer Service has no address, so clients outside the cluster cannot connect",
        "wait for the load balancer, set the chart value gateway.service.type, or use kubectl -n "
        "{namespace} port-forward service/{name}",
    ),
    FindingDefinition(
        "IC5709",
        "error",
        "webhook without a Service",
        "Service {service} does not exist, so the API server rejects the writes that this webhook"
        " covers",
        "delete the webhook configuration if it was left behind by an uninstall",
    ),
    FindingDefinition(
        "IC5710",
        "warning",
        "KServe not running",
        "the controller leaves the workloads to KServe, but KServe's controller is not running",
        "install KServe, or upgrade with one of the chart's values files for clusters without it",
    ),
    FindingDefinition(
        "IC5711",
        "error",
        "KServe also manages the workloads",
        "the controller writes workloads while KServe's controller is running, so they overwrite "
        "each other",
        "stop KServe's controller, or upgrade with the chart's values/beside-kserve.yaml",
    ),
    FindingDefinition(
        "IC5712",
        "error",
        "configured provider not enabled",
        "the configuration selects provider {provider}, which the controller does not enable",
        "add {provider} to the chart value providers",
    ),
    FindingDefinition(
        "IC5713",
        "error",
        "no runtime installed",
        "the model needs a runtime such as {runtime}, but the cluster has no ClusterServingRuntime",
        "set the chart value runtimes.create, or create a ServingRuntime for the model format",
    ),
    FindingDefinition(
        "IC5714",
        "error",
        "pod webhook not installed",
        "no webhook mutates model pods, so they start without their {missing}",
        "set the chart value webhook.enabled",
    ),
    FindingDefinition(
        "IC5009",
        "error",
        "route not accepted by any listener",
        "no listener of {entry} accepts the route: {reasons}",
        "correct the route's host, allow its namespace, host and kind on a listener, "
        "or use another gateway",
        ("F54",),
    ),
    FindingDefinition(
        "IC4301",
        "warning",
        "pathTemplate ignored",
        "provider {provider} cannot strip a path prefix, so pathTemplate has no effect",
        "use the gateway_api or istio provider",
        ("F12",),
    ),
    FindingDefinition(
        "IC5101",
        "error",
        "existing object has another owner",
        "{kind} {namespace}/{name} is not owned by {owner}; it is left unchanged and the route is "
        "not created",
        "rename the service, or rename or delete the existing object",
        ("F110", "F58"),
    ),
    FindingDefinition(
        "IC3201",
        "error",
        "tag host too long",
        "tag {tag} produces the host label {label!r} with {length} characters: must be no more "
        "than 63 characters; the untagged route is kept",
        "shorten the name, or remove the enable-tag-routing annotation",
        ("F28",),
    ),
    FindingDefinition(
        "IC4101",
        "error",
        "provider template failed",
        "provider {provider}: {text}",
        "fix the template; nothing is written for this object until then",
    ),
    FindingDefinition(
        "IC4160",
        "error",
        "route exceeds a limit",
        "{text}",
        "change the spec or the ingress configuration to fit; existing routes are kept until then",
    ),
    FindingDefinition(
        "IC3301",
        "warning",
        "gateway requires a login",
        "{policy} authorizes every request at {entry} through {login}; requests without a session "
        "or token get a 302 redirect to the login page",
        "send a token that {login} accepts in an Authorization: Bearer header",
        ("F105",),
    ),
    FindingDefinition(
        "IC3302",
        "error",
        "policy blocks Knative probes",
        "{policy} allows only requests with {needs}, so it denies activator and autoscaler probes "
        "from namespace {knative} (RBAC: access denied); the service stays Unknown or unreachable",
        "add a rule that allows source namespace {knative} to reach {paths}, and keep the "
        "existing rules",
        ("F105",),
    ),
    FindingDefinition(
        "IC3304",
        "warning",
        "not evaluated",
        "{what} is not evaluated, so the actual result may differ",
        "",
    ),
    FindingDefinition(
        "IC3305",
        "error",
        "invalid regular expression",
        "{text}",
        "rewrite the expression in RE2 syntax, or match by exact path or prefix",
    ),
    FindingDefinition(
        "IC3306",
        "warning",
        "destination host not fully qualified",
        "Istio does not expand destination host {host}, so it matches no service and requests "
        "return 503",
        "use {full}",
        ("F100",),
    ),
    FindingDefinition(
        "IC3307",
        "warning",
        "backend not in the input",
        "{backend}; the gateway returns {status} for requests sent to this backend",
        "add the Service, or correct the name or port",
    ),
    FindingDefinition(
        "IC3308",
        "warning",
        "routing loop",
        "{entry} forwards requests for host {host} back to itself",
        "change the Host rewrite of {rule}",
    ),
    FindingDefinition(
        "IC3309",
        "warning",
        "policy denies the request",
        "{policy} {why}; the request fails with 403 (RBAC: access denied)",
        "change the policy to allow this request",
        ("F105",),
    ),
    FindingDefinition(
        "IC3310",
        "warning",
        "earlier hop has a shorter timeout",
        "{tight} times out after {limit}, although {patient} would wait {longer}",
        "raise the timeout of {tight}, or lower that of {patient}",
        ("F5",),
    ),
    FindingDefinition(
        "IC3311",
        "warning",
        "implicit retries",
        "{entry} retries a failed {method} up to {attempts} times, so the model may process a "
        "request more than once",
        "set {setting}: 0 in {rule}",
        ("F29", "F5"),
    ),
    FindingDefinition(
        "IC3320",
        "warning",
        "subset not defined",
        "no DestinationRule in the input defines subset {subset} of {host}; without one, the "
        "gateway returns 503",
        "add the subset to the host's DestinationRule, or correct its name",
    ),
    FindingDefinition(
        "IC3321",
        "warning",
        "delegate not applied",
        "{rule} delegates to {delegate}, but {why}",
        "provide a delegate that has no hosts, is exported to this namespace and only narrows "
        "the root's match",
    ),
    FindingDefinition(
        "IC3322",
        "warning",
        "domain not claimed",
        "Knative serves {host} only with a ClusterDomainClaim for namespace {namespace}, and {why}",
        "create the claim, or map another domain",
    ),
    FindingDefinition(
        "IC3323",
        "warning",
        "KServe and Knative use different local gateways",
        "requests are forwarded to {entry}, but Knative binds its routes to {local}, so they "
        "return 404",
        "set ingress.localGateway and ingress.localGatewayService to the local gateway in "
        "config-istio",
    ),
    FindingDefinition(
        "IC3324",
        "warning",
        "Host not rewritten for Knative",
        "{backend} leads to {entry}, where the input has no route for host {host}",
        "rewrite the Host header to {backend}",
    ),
    FindingDefinition(
        "IC3325",
        "info",
        "authorization result unknown",
        "it is unknown whether the request passes {policy}: {why}",
        "",
    ),
    FindingDefinition(
        "IC3326",
        "warning",
        "route may not be exported to the gateway",
        "exportTo must include the namespace of the pods of {entry}, which is unknown",
        "add the gateway's Deployment or Service to the input",
    ),
    FindingDefinition(
        "IC4001",
        "warning",
        "feature not supported by the provider",
        "provider {provider} cannot express {what}",
        "{remedy}",
    ),
    FindingDefinition(
        "IC4501",
        "warning",
        "cluster-local host on a public gateway",
        "config-istio has no local gateway, so the public gateways serve cluster-local host {host}",
        "add a local gateway to config-istio, or turn on istio-skip-unbound-rules",
    ),
    FindingDefinition(
        "IC4601",
        "warning",
        "host has another HTTPS listener",
        "listener {listener} of the Gateway already has host {host}, so the certificate in "
        "spec.tls is not used for it",
        "remove that listener, or the host from spec.tls",
    ),
    FindingDefinition(
        "IC4602",
        "error",
        "authorization without TLS",
        "host {host} has an extension service but no certificate, so Contour rejects its HTTPProxy",
        "add the host to spec.tls, or remove the extension-service annotation",
    ),
    FindingDefinition(
        "IC4603",
        "warning",
        "redirect needs the standard ports",
        "Gateway {gateway} does not listen on ports 80 and 443; a controller that cannot read "
        "Gateways binds redirected routes to those ports, where they are not served",
        "add listeners on ports 80 and 443, or turn the HTTPS redirect off",
    ),
    FindingDefinition(
        "IC4201",
        "error",
        "host served for another owner",
        "host {host} is already served for {holder}; this object's rules for the host are skipped",
        "rename one of the objects, or change its domain",
    ),
    FindingDefinition(
        "IC4202",
        "info",
        "TLS Secret not available",
        "{secret} is not available, so {hosts} can be served over HTTPS only with a gateway "
        "certificate",
        "create the Secret; the controller must watch its namespace (--gateway-tls-namespace), and "
        "`up` needs it in the files",
    ),
    FindingDefinition(
        "IC4401",
        "error",
        "invalid TLS Secret",
        "{secret} cannot be used: {text}",
        "fix the Secret; until then Envoy keeps its last valid certificate",
    ),
    FindingDefinition(
        "IC4402",
        "warning",
        "config-kourier setting ignored",
        "{key} in config-kourier has no effect on the Envoy gateway",
        "{remedy}",
    ),
    FindingDefinition(
        "IC7101",
        "info",
        "reconciliation paused",
        "{object} has the annotation ingressctl.dev/paused, so no changes are applied for it",
        "remove the annotation to resume",
    ),
    FindingDefinition(
        "IC6001",
        "warning",
        "graph setting has no effect",
        "{text}",
        "{remedy}",
    ),
    FindingDefinition(
        "IC6002",
        "warning",
        "step target unavailable",
        "{text}",
        "create the target or correct its name; the graph is not ready until then",
    ),
    FindingDefinition(
        "IC6003",
        "warning",
        "step calls a public host of the cluster",
        "the step calls {host}, a public host of this cluster, instead of using serviceName; the "
        "request detours through the gateway or fails",
        "replace serviceUrl with serviceName, set to the name of the InferenceService",
        ("F75",),
    ),
    FindingDefinition(
        "IC6004",
        "warning",
        "invalid initial scale",
        "annotation {annotation} is dropped because Knative would reject the value {value!r}",
        "use an integer; 0 requires allow-zero-initial-scale in config-autoscaler",
        ("F115",),
    ),
    FindingDefinition(
        "IC6005",
        "warning",
        "step calls a graph router instead of a model",
        "{host} is the Service of {graph}, so the step reaches that graph's router, not a model",
        "refer to the InferenceService with serviceName, or rename the graph",
    ),
    FindingDefinition(
        "IC7102",
        "warning",
        "field manager conflict",
        "{manager} keeps changing {fields} of {object}; pausing writes to it for {seconds} s",
        "stop the other manager from changing these fields, or annotate the object with "
        "ingressctl.dev/paused",
    ),
    FindingDefinition(
        "IC7103",
        "warning",
        "stored object differs from the applied one",
        "the API server stored {object} with different values than were applied: {fields}",
        "check for a mutating admission webhook that changes these fields",
    ),
    FindingDefinition(
        "IC7104",
        "error",
        "write rejected",
        "the API server rejected {object}: {text}",
        "fix the reported problem; the write is retried automatically",
    ),
    FindingDefinition(
        "IC7150",
        "warning",
        "mass change held",
        "the controller in namespace {installation} is holding a change that would remove served "
        "hosts from many services; the hosts are still served",
        "revert the change, or approve it with: {command}",
    ),
    FindingDefinition(
        "IC3501",
        "warning",
        "URL stops answering",
        "{urls} will stop answering",
        "list the URLs with preview -o traffic; if this is intended, pass --ignore IC3501",
    ),
    FindingDefinition(
        "IC3502",
        "warning",
        "private service becomes public",
        "{urls} will expose what was only reachable inside the cluster",
        "list the URLs with preview -o traffic; if this is intended, pass --ignore IC3502",
    ),
    FindingDefinition(
        "IC3503",
        "warning",
        "traffic changes unknown",
        "the routes cannot be compared: {text}",
        "fix the route or the provider's read.yaml.j2",
    ),
    FindingDefinition(
        "IC7201",
        "warning",
        "rollout plan ignored",
        "the rollout plan has no effect, because another controller splits the traffic in {mode} "
        "mode",
        "use Standard mode, or Knative mode with --write routes,workloads",
    ),
)


class _LenientFormatter(Formatter):
    """A formatter that renders a missing argument as ``<name>`` instead of raising."""

    def get_value(self, key: int | str, args: object, kwargs: object) -> object:
        assert isinstance(kwargs, dict)
        return kwargs.get(key, f"<{key}>")


_FORMATTER = _LenientFormatter()


def get_definition(finding: Finding) -> FindingDefinition:
    """Return the definition of the finding's code."""
    return TABLE[finding.code]


def format_message(finding: Finding) -> str:
    """Return the sentence that describes the problem."""
    return _FORMATTER.vformat(get_definition(finding).template, (), dict(finding.args))


def format_help(finding: Finding) -> str:
    """Return the suggested fix, or "" if there is none."""
    return _FORMATTER.vformat(get_definition(finding).help, (), dict(finding.args))


def get_level(finding: Finding) -> Level:
    """Return "info", "warning" or "error"."""
    return get_definition(finding).level


def is_warning_or_error(finding: Finding) -> bool:
    """Return whether the finding is severe enough to print in quiet mode."""
    return get_level(finding) != "info"
