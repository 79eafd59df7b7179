"""Findings IC5xxx: missing or unusable cluster resources."""

from __future__ import annotations

from ingressctl.core.finding_codes.definition import define

KNATIVE_SERVING_IS_RUNNING = define(
    "IC1980",
    "error",
    "Knative Serving is running",
    "Knative Serving's own pods ({pods}) are running, so ingressctl does not reconcile or "
    "scale Knative Services",
    "scale the controller, autoscaler and autoscaler-hpa Deployments in namespace {namespace} "
    "to zero, or run ingressctl without --knative-serving",
)

GATEWAY_NOT_FOUND = define(
    "IC5001",
    "error",
    "gateway not found",
    "{kind} {gateway} does not exist, so the route is not served",
    "create the gateway, or correct its name in the configuration",
)

GATEWAY_NOT_IN_INPUT = define(
    "IC5002",
    "info",
    "gateway not in the input",
    "gateway {gateway} is not in the input; assuming it accepts every host",
    "add the Gateway to the input, or read from the cluster, to check its listeners",
)

INGRESS_CLASS_NOT_FOUND = define(
    "IC5003",
    "error",
    "IngressClass not found",
    "IngressClass {name} {state} no controller serves the Ingress",
    "install the controller, or correct {setting}",
)

GATEWAY_CLASS_NOT_FOUND = define(
    "IC5004",
    "error",
    "GatewayClass not found",
    "gateway {gateway} uses GatewayClass {name}, which {state} no controller serves it",
    "install the controller, or correct gatewayClassName",
)

GATEWAY_NOT_PROGRAMMED = define(
    "IC5005",
    "error",
    "gateway not programmed",
    "gateway {gateway} is not {condition}: {text}",
    "fix the gateway; its routes are not served until then",
)

GATEWAY_NOT_CONFIGURED = define(
    "IC5006",
    "error",
    "gateway not configured",
    "the selected gateway {name} is not configured (available: {offered}), so there is no "
    "public route",
    "add the gateway to ingress.ingressGateways, or select another one",
)

INGRESS_GENERATED_FOR_ISTIO = define(
    "IC5007",
    "warning",
    "Ingress generated for Istio",
    "Standard mode generates an Ingress of class {name} (ingress.ingressClassName), not a "
    "VirtualService, and no controller was found for that class",
    'for a VirtualService, set provider to {{"Standard": "istio"}} in the ingress key of '
    "inferenceservice-config; for HTTPRoutes, set {gateway_api}",
)

INCONSISTENT_GATEWAY_CONFIG = define(
    "IC5008",
    "warning",
    "inconsistent gateway configuration",
    "the service is exposed at {ours} (ingressGateway), but its components are exposed at "
    "{theirs} (external-gateways in config-istio)",
    "use the same gateway in ingress.ingressGateway and config-istio",
)

NO_MATCHING_LISTENER = define(
    "IC5009",
    "error",
    "route not accepted by any listener",
    "no listener of {entry} accepts the route: {reasons}",
    "correct the route's host, allow its namespace, host and kind on a listener, "
    "or use another gateway",
)

NAMESPACE_NOT_IN_INPUT = define(
    "IC5010",
    "info",
    "namespace not in the input",
    "Namespace {namespace} is not in the input; assuming it has the labels that gateway "
    "{gateway} selects",
    "add the Namespace to the input, or read from the cluster, to check its labels",
)

GATEWAY_CHOICE_REFUSED = define(
    "IC5070",
    "error",
    "gateway cannot be selected",
    "{text}, so there is no public route",
    "{remedy}",
)

KNATIVE_IGNORES_GATEWAY_CHOICE = define(
    "IC5071",
    "warning",
    "Knative serves a component at another gateway",
    "Knative also serves {name} at {gateway}, which is not among the selected gateways",
    "let ingressctl write the workloads (--write routes,workloads), or select the gateway "
    "with a labelSelector in config-istio",
)

OBJECT_NOT_OWNED = define(
    "IC5101",
    "error",
    "existing object has another owner",
    "{kind} {namespace}/{name} is not owned by {owner}; it is left unchanged and the route is "
    "not created",
    "rename the service, or delete the existing object once it serves no requests",
)

OWNER_NOT_RESTORED = define(
    "IC5102",
    "warning",
    "owner not restored",
    "the object was restored without {owner}, which it belongs to, and is not served",
    "restore the owner, or delete the object or its label {label}",
)

INGRESS_CLASS_ANNOTATION_IGNORED = define(
    "IC5601",
    "warning",
    "ingress class annotation ignored",
    "annotation {annotation} requests class {asked}, but ingress.ingressClassName is {given}; "
    "the annotation is not copied to the Ingress",
    "remove the annotation; the class comes from the configuration",
)

CRD_NOT_INSTALLED = define(
    "IC5701",
    "error",
    "CRD not installed",
    "the cluster does not serve {kind}",
    "{remedy}",
)

COMPONENT_NOT_AVAILABLE = define(
    "IC5702",
    "error",
    "component not available",
    "the Deployment has no available replica",
    "see kubectl -n {namespace} describe deployment {name}, and the logs of its pods",
)

CONTROLLER_LACKS_PERMISSION = define(
    "IC5703",
    "error",
    "controller lacks a permission",
    "ServiceAccount {account} may not {verbs} {target}",
    "run helm upgrade to restore the chart's roles; if the namespace was deleted, first remove "
    "it from the values namespaces and gateway.secretNamespaces",
)

CONFIG_NOT_FOUND = define(
    "IC5704",
    "error",
    "configuration not found",
    "the controller's ConfigMap does not exist, so it uses KServe's defaults",
    "set the chart value configuration.create, or correct configNamespace",
)

INSTALLATION_NOT_FULLY_CHECKED = define(
    "IC5705",
    "info",
    "installation not fully checked",
    "could not check {aspect}: {reason}",
    "ask a cluster administrator to run ingressctl check",
)

CONFIGURED_GATEWAY_NOT_FOUND = define(
    "IC5706",
    "error",
    "configured gateway not found",
    "the configuration selects this gateway for provider {provider}, but it does not exist",
    "create it, set the chart value gatewayResource.create, or correct the ingress key of "
    "inferenceservice-config",
)

ENVOY_GATEWAY_NOT_DEPLOYED = define(
    "IC5707",
    "warning",
    "built-in gateway not deployed",
    "provider envoy is enabled, but the release has no gateway Deployment",
    "set the chart value gateway.enabled, unless you run Envoy yourself",
)

GATEWAY_HAS_NO_EXTERNAL_ADDRESS = define(
    "IC5708",
    "warning",
    "gateway has no external address",
    "the LoadBalancer Service has no address, so clients outside the cluster cannot connect",
    "wait for the load balancer, set the chart value gateway.service.type, or use kubectl -n "
    "{namespace} port-forward service/{name}",
)

WEBHOOK_WITHOUT_SERVICE = define(
    "IC5709",
    "error",
    "webhook without a Service",
    "Service {service} does not exist, so the API server rejects the writes that this webhook"
    " covers",
    "delete the webhook configuration if it was left behind by an uninstall",
)

KSERVE_NOT_RUNNING = define(
    "IC5710",
    "warning",
    "KServe not running",
    "the controller leaves the workloads to KServe, but KServe's controller is not running",
    "install KServe, or upgrade with one of the chart's values files for clusters without it",
)

KSERVE_MANAGES_WORKLOADS = define(
    "IC5711",
    "error",
    "KServe also manages the workloads",
    "the controller writes workloads while KServe's controller is running, so they overwrite "
    "each other",
    "stop KServe's controller, or upgrade with the chart's values/beside-kserve.yaml",
)

CONFIGURED_PROVIDER_NOT_ENABLED = define(
    "IC5712",
    "error",
    "configured provider not enabled",
    "the configuration selects provider {provider}, which the controller does not enable",
    "add {provider} to the chart value providers",
)

NO_RUNTIME_INSTALLED = define(
    "IC5713",
    "error",
    "no runtime installed",
    "the model needs a runtime such as {runtime}, but the cluster has no ClusterServingRuntime",
    "set the chart value runtimes.create, or create a ServingRuntime for the model format",
)

POD_WEBHOOK_NOT_INSTALLED = define(
    "IC5714",
    "error",
    "pod webhook not installed",
    "no webhook mutates model pods, so they start without their {missing}",
    "set the chart value webhook.enabled",
)

NAMESPACE_NOT_WATCHED = define(
    "IC5715",
    "warning",
    "namespace not watched",
    "no installed controller watches namespace {namespace}, so the object is not reconciled",
    "add {namespace} to the chart value namespaces of one release",
)

WEBHOOK_WITHOUT_BACKEND = define(
    "IC5720",
    "error",
    "webhook without a backend",
    "Service {service} has no ready pod, so the API server rejects the model pods and edits "
    "that this webhook covers",
    "start the webhook's pods, or delete the webhook configuration if ingressctl replaces it",
)

KSERVE_WRITES_ROUTES = define(
    "IC5721",
    "error",
    "KServe also writes the routes",
    "KServe and the controller both write the routes of {mode} mode, and overwrite each other",
    "set {setting} in the ingress key of inferenceservice-config, and KServe's chart value "
    "kserve.controller.gateway.{setting}",
)

HANDOVER_CHANGES_URL = define(
    "IC5722",
    "info",
    "handing over the routes changes the URL",
    "with disableIstioVirtualHost, KServe changes status.url to {url} and status.address to "
    "match; the current hosts stay routed",
    "to keep the status, replace KServe in one step instead of running beside it",
)

HANDOVER_RESTARTS_ROUTER = define(
    "IC5723",
    "warning",
    "handing over the routes restarts the router",
    "with disableIstioVirtualHost, KServe changes the address of {services} and restarts the "
    "router; it restarts again when KServe is removed",
    "to avoid both restarts, replace KServe in one step instead of running beside it",
)

NO_ACTIVATOR_RUNNING = define(
    "IC5730",
    "error",
    "no activator running",
    "no activator pod is ready, so requests to a revision without pods get 503 and start none",
    "see kubectl -n {namespace} get pods, and knativeServing.activator.replicas in the chart",
)

NO_CONTROLLER_INSTALLED = define(
    "IC5740",
    "warning",
    "no controller installed",
    "no ingressctl controller is installed in this cluster",
    "install one as docs/install/helm.md describes, unless another controller does the work",
)

SERVICE_NOT_READY = define(
    "IC5741",
    "warning",
    "service not ready",
    "{subject} is not ready: {cause}",
    "run ingressctl describe {target}",
)

HOST_WITHOUT_CERTIFICATE = define(
    "IC5801",
    "warning",
    "host without a certificate",
    "no certificate of gateway {gateway} covers {hosts}",
    "add the names to a certificate, or change the domain template; a wildcard covers only "
    "one label",
)

UNUSABLE_TLS_SECRET = define(
    "IC5802",
    "warning",
    "unusable TLS Secret",
    "the Secret cannot serve HTTPS: {text}",
    "create it with kubectl create secret tls, or correct the reference to it",
)

PUBLISHED_URL_IS_REDIRECTED = define(
    "IC5803",
    "warning",
    "published URL is redirected",
    "the published URL {url} only redirects to HTTPS, and many clients do not repeat a POST",
    'set ingress.urlScheme to "https"',
)

REFERENCE_NOT_PERMITTED = define(
    "IC5804",
    "warning",
    "reference to another namespace not permitted",
    "{text}",
    "create a {permit} in namespace {namespace}, or add the existing one to the input",
)

CERTIFICATE_EXPIRES_SOON = define(
    "IC5880",
    "warning",
    "certificate expires soon",
    "its certificate expires on {date}, and clients will then refuse to connect",
    "renew it and update the Secret, or find out why cert-manager has not renewed it",
)
