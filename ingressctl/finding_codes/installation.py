"""Findings IC57xx: the installation of ingressctl on a cluster."""

from ingressctl.finding_codes.definition import define

CRD_NOT_INSTALLED = define(
    "IC5701",
    "error",
    "CRD not installed",
    "the cluster does not serve {kind}",
    "{remedy}",
)
"""Cause: The cluster lacks the CustomResourceDefinition of a kind that the controller or your
manifests need. Objects of that kind cannot be created.

Example: The provider is `gateway_api`, but Gateway API's CRDs were never installed, so the cluster
does not serve HTTPRoute.

Fix: Install the CRDs as the `help` line describes. See docs/install/helm.md.
"""

CRD_OUTDATED = define(
    "IC5700",
    "warning",
    "CRD outdated",
    "the CRD lacks spec.canary, so the cluster rejects or drops every canary",
    "{remedy}",
)
"""Cause: ingressctl has replaced KServe, but the cluster still has the InferenceService CRD of
KServe 0.19 or older.

Example: KServe 0.18 was removed, and its CRDs were kept.

Fix: Apply ingressctl's CRDs as the `help` line describes. Never delete a CRD, because that deletes
its objects.
"""

COMPONENT_NOT_AVAILABLE = define(
    "IC5702",
    "error",
    "component not available",
    "the Deployment has no available replica",
    "see kubectl -n {namespace} describe deployment {name}, and the logs of its pods",
)
"""Cause: The Deployment of ingressctl's controller or of its built-in gateway has no available
replica. Without the controller, changes are not applied. Without the gateway, requests fail.

Example: After an upgrade, the controller's pods are in `ImagePullBackOff`.

Fix: Run the `kubectl describe` command in the finding, and read the events and logs of the
Deployment's pods.
"""

CONTROLLER_LACKS_PERMISSION = define(
    "IC5703",
    "error",
    "controller lacks a permission",
    "ServiceAccount {account} may not {verbs} {target}",
    "run helm upgrade to restore the chart's roles; if the namespace was deleted, first remove "
    "it from the values namespaces and gateway.secretNamespaces",
)
"""Cause: The API server reports that the controller's ServiceAccount lacks a permission that it
needs. The controller cannot watch or write those objects.

Example: A team's namespace was deleted and recreated, which also deleted the chart's RoleBinding in
it.

Fix: Run `helm upgrade` to restore the roles. If a namespace is gone for good, first remove it from
the chart values `namespaces` and `gateway.secretNamespaces`.
"""

CONFIG_NOT_FOUND = define(
    "IC5704",
    "error",
    "configuration not found",
    "the controller's ConfigMap does not exist, so it uses KServe's defaults",
    "set the chart value configuration.create, or correct configNamespace",
)
"""Cause: The controller's configuration namespace has no `inferenceservice-config`. The controller
uses KServe's defaults, including the domain `example.com`.

Example: KServe's ConfigMap is in `kubeflow`, but the controller looks in `kserve`.

Fix: Set the chart value `configNamespace` to the right namespace, or let the chart create the
ConfigMap with `configuration.create`.
"""

INSTALLATION_NOT_FULLY_CHECKED = define(
    "IC5705",
    "info",
    "installation not fully checked",
    "could not check {aspect}: {reason}",
    "ask a cluster administrator to run ingressctl check",
)
"""Cause: `check` could not read some of the objects that it needs, usually for lack of permissions.
The part that the message names is not checked, and may be healthy or broken.

Example: A user with access to one namespace runs `check`, and may not list the Deployments of the
controller's namespace.

Fix: No change is needed. For a complete result, ask a cluster administrator to run
`ingressctl check`.
"""

CONFIGURED_GATEWAY_NOT_FOUND = define(
    "IC5706",
    "error",
    "configured gateway not found",
    "the configuration selects this gateway for provider {provider}, but it does not exist",
    "create it, set the chart value gatewayResource.create, or correct the ingress key of "
    "inferenceservice-config",
)
"""Cause: `inferenceservice-config` names a gateway that the cluster does not have. No route that
binds to it will be served.

Example: `enableGatewayApi` is on, but the default Gateway, `kserve/kserve-ingress-gateway`, was
never created.

Fix: Create the gateway, which the chart does with `gatewayResource.create`, or put an existing one
into the key `ingress`.
"""

ENVOY_GATEWAY_NOT_DEPLOYED = define(
    "IC5707",
    "warning",
    "built-in gateway not deployed",
    "provider envoy is enabled, but the release has no gateway Deployment",
    "set the chart value gateway.enabled, unless you run Envoy yourself",
)
"""Cause: The controller has the `envoy` provider and serves xDS, but its release has no gateway
Deployment. Unless another Envoy connects to it, nothing serves the routes.

Example: The chart value `providers` lists `envoy`, and `gateway.enabled` is false.

Fix: Set the chart value `gateway.enabled`. No change is needed if you run Envoy yourself.
"""

GATEWAY_HAS_NO_EXTERNAL_ADDRESS = define(
    "IC5708",
    "warning",
    "gateway has no external address",
    "the LoadBalancer Service has no address, so clients outside the cluster cannot connect",
    "wait for the load balancer, set the chart value gateway.service.type, or use kubectl -n "
    "{namespace} port-forward service/{name}",
)
"""Cause: The built-in gateway's Service has the type LoadBalancer, but no address. Clients outside
the cluster cannot connect.

Example: On kind or on bare metal, nothing provisions load balancers, and the Service's external IP
stays `<pending>`.

Fix: Wait for the load balancer, or set the chart value `gateway.service.type` to `NodePort`. For a
test, use `kubectl port-forward`.
"""

WEBHOOK_WITHOUT_SERVICE = define(
    "IC5709",
    "error",
    "webhook without a Service",
    "Service {service} does not exist, so the API server rejects the writes that this webhook"
    " covers",
    "delete the webhook configuration if it was left behind by an uninstall",
)
"""Cause: A webhook for models or their pods points at a Service that does not exist. The API server
cannot call it, and rejects every write that it covers.

Example: KServe was uninstalled by deleting its namespace, which left its
MutatingWebhookConfiguration behind.

Fix: Delete the webhook configuration that the finding names, or reinstall what it belongs to.
"""

KSERVE_NOT_RUNNING = define(
    "IC5710",
    "warning",
    "KServe not running",
    "the controller leaves the workloads to KServe, but KServe's controller is not running",
    "install KServe, or upgrade with one of the chart's values files for clusters without it",
)
"""Cause: The controller is installed to run beside KServe, so it writes only routes. KServe's
controller is not running, so nothing creates or updates the models' pods.

Example: KServe was removed, but the release still uses `values/beside-kserve.yaml`.

Fix: Start KServe, or upgrade the release with a values file in which ingressctl manages the
workloads. See docs/install/from-kserve.md.
"""

KSERVE_MANAGES_WORKLOADS = define(
    "IC5711",
    "error",
    "KServe also manages the workloads",
    "the controller writes workloads while KServe's controller is running, so they overwrite "
    "each other",
    "stop KServe's controller, or upgrade with the chart's values/beside-kserve.yaml",
)
"""Cause: The controller writes workloads while KServe's controller is running. Both manage the same
Deployments and Services, and overwrite each other's changes.

Example: ingressctl was installed to replace KServe, but `kserve-controller-manager` still has a
replica.

Fix: Scale KServe's controller to zero, or upgrade the release with `values/beside-kserve.yaml`. See
docs/install/from-kserve.md.
"""

CONFIGURED_PROVIDER_NOT_ENABLED = define(
    "IC5712",
    "error",
    "configured provider not enabled",
    "the configuration selects provider {provider}, which the controller does not enable",
    "add {provider} to the chart value providers",
)
"""Cause: `inferenceservice-config` selects a provider that is not among the controller's. The
controller has no permissions for that provider's objects, and writes no routes with it.

Example: `enableGatewayApi` was turned on, but the chart value `providers` is still `[istio]`.

Fix: Add the provider to the chart value `providers`, and upgrade the release.
"""

NO_RUNTIME_INSTALLED = define(
    "IC5713",
    "error",
    "no runtime installed",
    "the model needs a runtime such as {runtime}, but the cluster has no ClusterServingRuntime",
    "set the chart value runtimes.create, or create a ServingRuntime for the model format",
)
"""Cause: The model needs a serving runtime, and the cluster has no ClusterServingRuntime at all.
Its pods cannot be created.

Example: On a new cluster without KServe's runtimes, the first service has
`modelFormat: {name: sklearn}`.

Fix: Set the chart value `runtimes.create`, or create a ServingRuntime for the format in the model's
namespace.
"""

POD_WEBHOOK_NOT_INSTALLED = define(
    "IC5714",
    "error",
    "pod webhook not installed",
    "no webhook mutates model pods, so they start without their {missing}",
    "set the chart value webhook.enabled",
)
"""Cause: A pod webhook adds the storage initializer and the logger and batcher sidecars to model
pods. The cluster has no such webhook, so the pods start without them, and usually without their
model.

Example: KServe was removed, ingressctl's webhook is disabled, and a service has a `storageUri`.

Fix: Set the chart value `webhook.enabled`, and then restart the pods that started without the
webhook.
"""

NAMESPACE_NOT_WATCHED = define(
    "IC5715",
    "warning",
    "namespace not watched",
    "no installed controller watches namespace {namespace}, so the object is not reconciled",
    "add {namespace} to the chart value namespaces of one release",
)
"""Cause: Every installed controller is limited to certain namespaces, and none has this object's.
The object gets no pods, routes or status.

Example: The chart has `namespaces: [models]`, and a service was applied to `default`.

Fix: Move the object, or add its namespace to the chart value `namespaces` of one release.
"""

WEBHOOK_WITHOUT_BACKEND = define(
    "IC5720",
    "error",
    "webhook without a backend",
    "Service {service} has no ready pod, so the API server rejects the model pods and edits "
    "that this webhook covers",
    "{remedy}",
)
"""Cause: A webhook for models or their pods has a Service, but no ready pod behind it. The API
server rejects the edits and the new model pods that the webhook covers.

Example: KServe's controller was scaled to zero for a takeover, but its webhook configurations are
still installed.

Fix: Start the webhook's pods. If ingressctl replaces that webhook, delete its configuration. See
docs/install/from-kserve.md. If it is ingressctl's own, see docs/guides/deployers.md.
"""

KSERVE_WRITES_ROUTES = define(
    "IC5721",
    "error",
    "KServe also writes the routes",
    "KServe and the controller both write the routes of {mode} mode, and overwrite each other",
    "set {setting} to true in the ingress key of inferenceservice-config, and also KServe's chart "
    "value kserve.controller.gateway.{setting}",
)
"""Cause: KServe and ingressctl both write the routes of one deployment mode, and overwrite each
other's changes.

Example: ingressctl was installed beside KServe, but `disableIngressCreation` is still false, and a
service is in Standard mode.

Fix: Turn off KServe's routes, with `ingress.disableIngressCreation` for Standard mode and
`ingress.disableIstioVirtualHost` for Knative mode. Set KServe's chart value too, or its next
upgrade undoes the edit.
"""

HANDOVER_CHANGES_URL = define(
    "IC5722",
    "info",
    "handing over the routes changes the URL",
    "with disableIstioVirtualHost, KServe changes status.url to {url} and status.address to "
    "match; the current hosts stay routed",
    "to keep the status, replace KServe in one step instead of running beside it",
)
"""Cause: Running beside KServe in Knative mode needs `disableIstioVirtualHost`. With that setting,
KServe reports the component's URL as the service's `status.url` and `status.address`. The current
hosts stay routed.

Example: `status.url` changes from `iris.demo.example.com` to `iris-predictor.demo.example.com`.

Fix: No change is needed unless a tool depends on the status. To keep it, replace KServe in one
step. See docs/install/from-kserve.md.
"""

HANDOVER_RESTARTS_ROUTER = define(
    "IC5723",
    "warning",
    "handing over the routes restarts the router",
    "with disableIstioVirtualHost, KServe changes the address of {services} and restarts the "
    "router; it restarts again when KServe is removed",
    "to avoid both restarts, replace KServe in one step instead of running beside it",
)
"""Cause: KServe writes the addresses of a graph's services into its router's arguments.
`disableIstioVirtualHost` changes those addresses, so KServe restarts the router when it next
reconciles the graph. It restarts again when KServe is removed.

Example: A graph calls `iris`, whose address changes from `iris.demo.svc.cluster.local` to
`iris-predictor.demo.svc.cluster.local`.

Fix: Plan for both restarts, or replace KServe in one step. See docs/install/from-kserve.md.
"""

NO_ACTIVATOR_RUNNING = define(
    "IC5730",
    "error",
    "no activator running",
    "no activator pod is ready, so requests to a revision without pods get 503 and start none",
    "see kubectl -n {namespace} get pods, and knativeServing.activator.replicas in the chart",
)
"""Cause: No activator pod is ready. A revision without pods still reports Ready, but requests to it
get 503, and do not start a pod.

Example: The activator's only pod is Pending after its node was drained, and a model has scaled to
zero.

Fix: Find out with `kubectl describe pod` why the activator is not ready. Set the chart value
`knativeServing.activator.replicas` to two or more.
"""

NO_CONTROLLER_INSTALLED = define(
    "IC5740",
    "warning",
    "no controller installed",
    "no ingressctl controller is installed in this cluster",
    "install one as docs/install/helm.md describes, unless another controller does the work",
)
"""Cause: The cluster has no Deployment of ingressctl's controller. This is a warning if there are
services and none has a status, so that nothing reconciles them. Otherwise it is an `info`. A
cluster that KServe or Knative runs alone needs no such controller, and does not get this finding.

Example: The CRDs and a service were applied, but the chart was never installed.

Fix: Install the controller; see docs/install/helm.md.
"""

SERVICE_NOT_READY = define(
    "IC5741",
    "warning",
    "service not ready",
    "{subject} is not ready: {cause}",
    "run ingressctl describe {target}",
)
"""Cause: A service is not Ready, and is not stopped on purpose. It is either on the cluster or in
a dump, or a manifest that the simulation cannot make ready. The message names the deepest object
below it that is not ready. A failed canary or update is reported even if its service stays Ready.

Example: The predictor's pod is in `CrashLoopBackOff`, because `storageUri` points at an empty
folder.

Fix: Run the `ingressctl describe` command in the finding. It shows the service's objects and the
cause. See docs/operations/troubleshooting.md.
"""
