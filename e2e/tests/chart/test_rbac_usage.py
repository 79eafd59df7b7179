"""The API server's audit log shows that the controller uses every permission of its roles.

A service moves from one provider to the next, so that each provider's objects are created and
deleted. All other controller tests check that no permission is missing.
"""

import json
from collections.abc import Callable, Iterator, Mapping
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import yaml

from e2e import charts, controllers
from e2e.bed import apiserver, crds, poll
from e2e.bed import bed as beds
from e2e.bed.bed import Bed
from e2e.controllers import Controller
from e2e.scale.cluster import build_accepted_status
from ingressctl.api.formats.timestamps import format_timestamp
from ingressctl.api.knative import ingresses, keys, revision_overrides
from ingressctl.api.kserve import rollouts, route_labels
from ingressctl.core import waits
from ingressctl.core.routing import alias_service
from ingressctl.providers.gateway_api.envoy_gateway.policies import SECURITY
from ingressctl.reconcile.resources import rbac
from tests.unit.sources.kserve.inferencegraph import builders

SECONDS = 60
STANDARD = ("gateway_api", "ingress", "openshift", "traefik")
PROVIDERS = ("istio", *STANDARD)
WRITE = ("routes", "workloads")
VALUES = {"providers": list(PROVIDERS), "write": list(WRITE), "beside": ""}
ACCOUNT = f"system:serviceaccount:{charts.NAMESPACE}:ingressctl"
POLICY = {
    "apiVersion": "audit.k8s.io/v1",
    "kind": "Policy",
    "omitStages": ["RequestReceived"],
    "rules": [{"level": "Metadata", "users": [ACCOUNT]}, {"level": "None"}],
}
REFUSED = 400
UNASKED = frozenset(
    {"inferenceservices/finalizers", "inferencegraphs/finalizers", "routes/custom-host"}
)
"""Rights that admission looks at while something else is written."""

Used = frozenset[tuple[str, str, str]]
"""Verb, group and resource of requests."""


def config(standard: str) -> dict[str, Any]:
    ingress = {
        "provider": {"Knative": "istio", "Standard": standard},
        "kserveIngressGateway": "kserve/kserve-ingress-gateway",
        "ingressGateway": "knative-serving/knative-ingress-gateway",
        "localGateway": "knative-serving/knative-local-gateway",
        "localGatewayService": "knative-local-gateway.istio-system.svc.cluster.local",
        "ingressDomain": "example.com",
        "ingressClassName": "nginx",
    }
    return {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {
            "deploy": '{"defaultDeploymentMode": "Standard"}',
            "ingress": json.dumps(ingress),
            "router": json.dumps(builders.ROUTER | {"graphSource": "ConfigMap"}),
        },
    }


def service(name: str, mode: str) -> dict[str, Any]:
    container = {"name": "kserve-container", "image": "stub", "ports": [{"containerPort": 8080}]}
    return {
        "apiVersion": "serving.kserve.io/v1beta1",
        "kind": "InferenceService",
        "metadata": {
            "name": name,
            "namespace": "team-a",
            "annotations": {"serving.kserve.io/deploymentMode": mode},
        },
        "spec": {"predictor": {"containers": [container]}},
    }


DEPLOYED = {
    "conditions": [{"type": "Available", "status": "True", "reason": "x"}],
    "observedGeneration": 1,
    "replicas": 1,
    "readyReplicas": 1,
    "availableReplicas": 1,
    "updatedReplicas": 1,
}
SERVED = {
    "conditions": [
        {"type": kind, "status": "True"} for kind in ("Ready", "ConfigurationsReady", "RoutesReady")
    ],
    "observedGeneration": 1,
    "url": "http://served-predictor.team-a.example.com",
    "address": {"url": "http://served-predictor.team-a.svc.cluster.local"},
    "latestCreatedRevisionName": "served-predictor-00001",
    "latestReadyRevisionName": "served-predictor-00001",
    "traffic": [{"revisionName": "served-predictor-00001", "percent": 100, "latestRevision": True}],
}


@pytest.fixture(scope="module")
def audited(
    make_bed: Callable[..., Bed], tmp_path_factory: pytest.TempPathFactory
) -> tuple[Bed, Path]:
    """A cluster that audits each request of the release's ServiceAccount."""
    charts.require_helm()
    folder = tmp_path_factory.mktemp("audit")
    policy, log = folder / "policy.yaml", folder / "audit.log"
    policy.write_text(yaml.safe_dump(POLICY))
    extra = (f"--audit-policy-file={policy}", f"--audit-log-path={log}")
    # No controllers beside: statuses of Deployments stay as they are put here.
    bed = make_bed((beds.CRDS,), api=apiserver.Settings(extra=extra))
    charts.make_namespaces(bed)
    policies = crds.Schemaless(*SECURITY, "securitypolicies", "v1alpha1")
    apply(bed, config(STANDARD[0]), crds.build_schemaless(policies))
    return bed, log


@pytest.fixture(scope="module")
def controller(audited: tuple[Bed, Path]) -> Controller:
    flags = (f"--write={','.join(WRITE)}", f"--providers={','.join(PROVIDERS)}")
    flags += ("--mass-change-min-services=5",)  # the test changes the provider without approval
    return controllers.start_controller(
        audited[0], "--config-namespace=kserve", "--settle-seconds=0", *flags, values=VALUES
    )


def apply(bed: Bed, *objects: Mapping[str, Any]) -> None:
    bed.apply(yaml.safe_dump_all([dict(obj) for obj in objects]))


def exists(bed: Bed, kind: str, name: str) -> bool:
    return bool(bed.kubectl("get", kind, name, "-n", "team-a", "-o=name", "--ignore-not-found"))


def becomes(bed: Bed, kind: str, name: str, *, there: bool = True) -> None:
    text = f"{kind} {name} is {'there' if there else 'gone'}"
    poll.until(text, lambda: exists(bed, kind, name) is there, seconds=SECONDS)


def let_serve(bed: Bed, kind: str, name: str, status: Mapping[str, Any]) -> None:
    """Write the status that Kubernetes or Knative would once pods run."""
    becomes(bed, kind, name)
    patch = json.dumps({"status": status})
    where = ("-n", "team-a", "--subresource=status", "--type=merge")
    bed.kubectl("patch", kind, name, *where, f"--patch={patch}")


KINDS = {
    "gateway_api": "httproute.gateway.networking.k8s.io",
    "ingress": "ingress.networking.k8s.io",
    "openshift": "route.route.openshift.io",
    "traefik": "ingressroute.traefik.io",
}


def only(bed: Bed, provider: str) -> None:
    """Wait until the routes are this provider's, and nothing is left of the others."""

    def there() -> bool:
        if provider == "gateway_api":
            accept_routes(bed)
        elif provider == "openshift":
            admit_routes(bed)
        words = ("get", ",".join(KINDS.values()), "-n", "team-a", "-o=name")
        kinds = {line.partition("/")[0] for line in bed.kubectl(*words).split()}
        return kinds == {KINDS[provider]}

    poll.until(f"routes of {provider} alone", there, seconds=SECONDS)


def accept_routes(bed: Bed) -> None:
    """Accept the routes as a gateway would. Until then, the previous provider's routes stay."""
    kind = KINDS["gateway_api"]
    for route in json.loads(bed.kubectl("get", kind, "-n", "team-a", "-o=json"))["items"]:
        let_serve(bed, kind, route["metadata"]["name"], build_accepted_status(route))


def admit_routes(bed: Bed) -> None:
    """Admit the Routes as OpenShift's router would."""
    kind = KINDS["openshift"]
    status = {"ingress": [{"conditions": [{"type": "Admitted", "status": "True"}]}]}
    for route in json.loads(bed.kubectl("get", kind, "-n", "team-a", "-o=json"))["items"]:
        let_serve(bed, kind, route["metadata"]["name"], status)


def used(log: Path) -> Used:
    """Return the granted requests in the audit log."""
    noted = (json.loads(line) for line in log.read_text().splitlines())
    return frozenset(
        (item["verb"], asked.get("apiGroup", ""), _resource(asked))
        for item in noted
        if (asked := item.get("objectRef")) and item["responseStatus"]["code"] < REFUSED
    )


def _resource(asked: Mapping[str, str]) -> str:
    sub = asked.get("subresource")
    return f"{asked['resource']}/{sub}" if sub else asked["resource"]


def test_no_right_is_idle(audited: tuple[Bed, Path], controller: Controller) -> None:
    bed, log = audited
    apply(bed, service("deployed", "Standard"), service("served", "Knative"))
    let_serve(bed, "deployment", "deployed-predictor", DEPLOYED)
    let_serve(bed, "services.serving.knative.dev", "served-predictor", SERVED)
    becomes(bed, "virtualservices", "served")
    use_graph(bed)
    for provider in (*STANDARD, STANDARD[0]):
        apply(bed, config(provider))
        only(bed, provider)
    use_comparison(bed)
    use_revisions(bed)
    use_alias(bed)
    stop(bed, "deployed", "served")
    becomes(bed, "deployment", "deployed-predictor", there=False)
    becomes(bed, "services.serving.knative.dev", "served-predictor", there=False)
    becomes(bed, "virtualservices", "served", there=False)
    controller.check()
    requests = used(log)
    assert not [text for text, needed in granted() if not needed & requests]


def use_alias(bed: Bed) -> None:
    """Record a move on an alias, after which a transformer and a graph are restarted."""
    host, caller = "deployed-incluster.team-a", service("caller", "Standard")
    container = {"name": "kserve-container", "image": "stub", "args": [f"--predictor_host={host}"]}
    caller["spec"]["transformer"] = {"containers": [container]}
    root = {"routerType": "Sequence", "steps": [{"serviceUrl": f"http://{host}/"}]}
    graph = {
        "apiVersion": "serving.kserve.io/v1alpha1",
        "kind": "InferenceGraph",
        "metadata": {**caller["metadata"], "name": "calling"},
        "spec": {"nodes": {"root": root}},
    }
    apply(bed, caller, graph)
    for name in ("caller-transformer", "calling"):
        becomes(bed, "deployment", name)
    becomes(bed, "service", "deployed-incluster")
    moved = datetime.now(UTC) - timedelta(seconds=waits.DNS_SECONDS - 2)
    record = f"{alias_service.MOVED_AT}={format_timestamp(moved)}"
    bed.kubectl("annotate", "service", "deployed-incluster", "-n", "team-a", record)
    get = ("get", "isvc/caller", "inferencegraph/calling", "-n", "team-a", "-o=json")
    poll.until("restarts", lambda: bed.kubectl(*get).count('/restartedAt"') == 2, seconds=SECONDS)


def use_comparison(bed: Bed) -> None:
    """Let a rollout read its requests. There are none, so it calls no model."""
    compared = service("compared", "Standard")
    plan = "{compare: {configMap: requests}, steps: [{weight: 10}]}"
    compared["metadata"]["annotations"][rollouts.PLAN_ANNOTATION] = plan
    canary = {"name": "next", **compared["spec"]["predictor"]}
    compared["spec"]["canary"] = [{"trafficPercent": 0, "predictor": canary}]
    bed.kubectl("create", "configmap", "requests", "-n", "team-a")
    apply(bed, compared)
    for name in ("compared-predictor", "compared-next-predictor"):
        let_serve(bed, "deployment", name, DEPLOYED)

    def has_read() -> bool:
        accept_routes(bed)
        return "no requests" in bed.kubectl("get", "isvc/compared", "-n", "team-a", "-o=json")

    poll.until("the comparison has read its ConfigMap", has_read, seconds=SECONDS)


def use_revisions(bed: Bed) -> None:
    """Give a plan a frozen Route, and a retired revision whose pod the stable one needs."""
    planned, name = service("planned", "Knative"), "planned-predictor"
    planned["metadata"]["annotations"][rollouts.PLAN_ANNOTATION] = "steps: [{weight: 100}]"
    apply(bed, planned)
    retired, stable = f"{name}-00002", f"{name}-00001"
    served = json.loads(json.dumps(SERVED).replace("served-predictor", name))
    let_serve(bed, "services.serving.knative.dev", name, served)
    labels = {route_labels.SERVICE_LABEL: "planned", keys.SERVICE: name}
    for revision, reason in ((stable, "FailedCreate"), (retired, "")):
        metadata = {
            "name": revision,
            "namespace": "team-a",
            "labels": labels | {keys.REVISION: revision},
        }
        pod = {"containers": [{"name": "kserve-container", "image": "stub"}]}
        target = {"apiVersion": "apps/v1", "kind": "Deployment", "name": f"{revision}-deployment"}
        template = {"metadata": {"labels": labels}, "spec": pod}
        protected = {"annotations": {keys.NO_GC: revision_overrides.PROTECTED}}
        apply(
            bed,
            {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": pod},
            {
                "apiVersion": "serving.knative.dev/v1",
                "kind": "Revision",
                "metadata": metadata | protected,
                "spec": pod,
            },
            {
                "apiVersion": "autoscaling.internal.knative.dev/v1alpha1",
                "kind": "PodAutoscaler",
                "metadata": metadata,
                "spec": {"scaleTargetRef": target, "protocolType": "http1"},
            },
            {
                "apiVersion": "apps/v1",
                "kind": "Deployment",
                "metadata": {"name": target["name"], "namespace": "team-a"},
                "spec": {"selector": {"matchLabels": labels}, "template": template},
            },
        )
        let_serve(bed, "pod", revision, {"conditions": [{"type": "Ready", "status": "True"}]})
        let_serve(
            bed,
            "revision",
            revision,
            {"conditions": [{"type": "Ready", "status": str(not reason), "reason": reason}]},
        )
    split = ingresses.build_split("team-a", retired, 80) | {
        "appendHeaders": {"Knative-Serving-Revision": retired}
    }
    rule = ingresses.build_rule([f"{name}.team-a"], ingresses.CLUSTER_LOCAL, [{"splits": [split]}])
    metadata = {"name": name, "namespace": "team-a"}
    apply(
        bed,
        {
            "apiVersion": ingresses.API_VERSION,
            "kind": "Ingress",
            "metadata": metadata,
            "spec": {"rules": [rule]},
        },
    )
    generation = bed.kubectl(
        "get", "ksvc", name, "-n", "team-a", "-o=jsonpath={.metadata.generation}"
    )
    frozen = {"type": "RoutesReady", "status": "False", "reason": "RevisionMissing"}
    status = {
        "observedGeneration": int(generation),
        "conditions": [*served["conditions"][:2], frozen],
    }
    let_serve(bed, "services.serving.knative.dev", name, status)

    def is_retired() -> bool:
        objects = (f"deployment/{retired}-deployment", f"kingress/{name}")
        stored = json.loads(bed.kubectl("get", *objects, "-n", "team-a", "-o=json"))["items"]
        return stored[0]["spec"]["replicas"] == 0 and retired not in json.dumps(stored[1]["spec"])

    poll.until("the retired revision has no pod and no traffic", is_retired, seconds=SECONDS)


def use_graph(bed: Bed) -> None:
    """Run a graph with each autoscaler class and graph source, and then stop it."""
    apply(bed, graph("hpa", 1))
    becomes(bed, "configmap", "pipe-graph")
    becomes(bed, "hpa", "pipe")
    labels = {route_labels.GRAPH_LABEL: "pipe"}
    metadata = {"name": "pipe", "namespace": "team-a", "labels": labels}
    pod = {"containers": [{"name": "router", "image": "stub"}]}
    apply(bed, {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": pod})
    apply(bed, graph("hpa", 2))
    poll.until("two replicas", lambda: replicas(bed) == "2", seconds=SECONDS)
    apply(bed, graph("keda", 2))
    becomes(bed, "scaledobject", "pipe")
    becomes(bed, "hpa", "pipe", there=False)
    apply(bed, graph("keda", 3))
    poll.until("three", lambda: replicas(bed, "scaledobject") == "3", seconds=SECONDS)
    bed.kubectl("annotate", "ig", "pipe", "-n", "team-a", "serving.kserve.io/stop=true")
    becomes(bed, "scaledobject", "pipe", there=False)
    becomes(bed, "configmap", "pipe-graph", there=False)


def graph(scaler: str, least: int) -> dict[str, Any]:
    classes = {"serving.kserve.io/autoscalerClass": scaler}
    made = builders.graph(
        {"serviceUrl": f"http://model.elsewhere/{least}"},
        annotations=builders.STANDARD | classes,
        minReplicas=least,
        maxReplicas=5,
        scaleMetric="cpu",
        scaleTarget=70,
    )
    for key in ("uid", "generation", "creationTimestamp"):
        del made["metadata"][key]
    return made


def replicas(bed: Bed, kind: str = "hpa") -> str:
    field = "minReplicas" if kind == "hpa" else "minReplicaCount"
    return bed.kubectl("get", kind, "pipe", "-n", "team-a", "-o", f"jsonpath={{.spec.{field}}}")


def stop(bed: Bed, *names: str) -> None:
    bed.kubectl(
        "annotate", "inferenceservices", *names, "-n", "team-a", "serving.kserve.io/stop=true"
    )


def granted() -> Iterator[tuple[str, Used]]:
    """Return each permission, with the requests that would show that it is used.

    Server-side apply checks `create` within a patch request. A watched object is read singly only
    after a write failed because the cache was stale.
    """
    features = rbac.select_features(providers=PROVIDERS, write=frozenset(WRITE), knative=True)
    for role in rbac.filter_roles(rbac.list_roles(charts.PROVIDERS.values()), features):
        for rule in role.rules:
            for verb in rule.verbs:
                if rule.resource in UNASKED or (verb == "get" and "watch" in rule.verbs):
                    continue
                shown = {verb, "patch"} if verb == "create" and "patch" in rule.verbs else {verb}
                needed = frozenset((item, rule.group, rule.resource) for item in shown)
                yield f"{role.name}: {verb} {rule.resource}", needed
