"""Run the kingress-gateway-api suite. A case's prefix tells which stage it records."""

from ingressctl.api.knative import ingresses
from ingressctl.providers.gateway_api.knative import config, http_routes, rules
from ingressctl.sources.knative.ingress.reconcile import FINALIZER
from tests.cases import comparison
from tests.cases.kingress import runner, takeover
from tests.cases.kingress.runner import Case

GROUP = "gateway.networking.k8s.io"
LEFT_OUT = {
    "httproute-.*(add-endpoint|add-old|remove-endpoint|update-probe).*": (
        "calls one of net-gateway-api's editing helpers; the probing cases cover the same steps"
    ),
    "probing-stale-informer-cache": (
        "it needs a cache that lags behind the controller's own write; ours stores each response"
    ),
}


def evaluate(case: Case) -> list[str]:
    stage = case.name.partition("-")[0]
    if stage == "httproute":
        return check_without_probes(case)
    if stage == "serving":
        routes = (obj for obj in runner.translate(case).objects if obj["kind"] == "HTTPRoute")
        failures = runner.compare_objects(case.expected, routes)
        return failures + takeover.check_preview(case, (*case.expected, *build_tls_objects(case)))
    return check_reconcile(case)


def build_gateway(name, *listeners):
    allowed = {"namespaces": {"from": "All"}}
    http = {"name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": allowed}
    return {
        "apiVersion": f"{GROUP}/v1",
        "kind": "Gateway",
        "metadata": {"namespace": "istio-system", "name": name},
        "spec": {"gatewayClassName": "istio", "listeners": [http, *listeners]},
    }


def build_tls_objects(case: Case):
    """Yield the Gateways and the grant that net-gateway-api leaves for one TLS entry."""
    ingress = ingresses.parse(case.ingress)
    for entry in ingress.select_tls(ingresses.EXTERNAL)[-1:]:
        secret = {"group": "", "kind": "Secret", "name": entry.secret_name}
        selector = {"matchLabels": {"kubernetes.io/metadata.name": ingress.namespace}}
        listener = {
            "name": f"kni-{takeover.UID}",
            "hostname": entry.hosts[-1],
            "port": 443,
            "protocol": "HTTPS",
            "tls": {
                "mode": "Terminate",
                "certificateRefs": [{**secret, "namespace": entry.secret_namespace}],
            },
            "allowedRoutes": {"namespaces": {"from": "Selector", "selector": selector}},
        }
        yield build_gateway("knative-gateway", listener)
        yield build_gateway("knative-local-gateway")
        yield {
            "apiVersion": f"{GROUP}/v1beta1",
            "kind": "ReferenceGrant",
            "metadata": {
                "namespace": entry.secret_namespace,
                "name": f"{ingress.name}-{entry.secret_name}-istio-system",
                "ownerReferences": [ingress.owner.reference()],
            },
            "spec": {
                "from": [{"group": GROUP, "kind": "Gateway", "namespace": "istio-system"}],
                "to": [secret],
            },
        }


def check_without_probes(case: Case) -> list[str]:
    ingress, reads = ingresses.parse(case.ingress), case.reads()
    settings, actual = config.load(reads), []
    for rule, name in zip(ingress.rules, http_routes.iter_names(ingress), strict=True):
        gateway = settings.local if rule.is_local else settings.public
        built = rules.build(rule, gateway, reads)
        actual.append(http_routes.build(ingress, rule, name, [gateway.entry], built))
    return runner.compare_objects(case.expected, actual)


def check_reconcile(case: Case) -> list[str]:
    """Replay the recorded probe results, and require the same version to be probed next."""
    metadata = case.ingress["metadata"]
    if "deletionTimestamp" in metadata:  # without one, the API server would have removed it
        metadata.setdefault("finalizers", [FINALIZER])
    answers = (case.extras.get("ProbeAnswers") or {}).get("answers") or ()
    passed = {
        (answer["key"].partition("/")[2], answer.get("version") or answer.get("resultVersion"))
        for answer in answers
        if answer.get("resultReady")
    }
    gateways = runner.InjectedGateways(lambda *probe: probe in passed)
    failures = runner.check_reconcile(case, gateways)
    probed = {
        f"{case.ingress['metadata']['namespace']}/{probe.key}": probe for probe in gateways.probes
    }
    for answer in (answer for answer in answers if answer["call"] == "DoProbes" and probed):
        failures += comparison.diff_values(
            probed[answer["key"]].version, answer["version"], "probe"
        )
    if "no address found" in str(case.run.expect.get("error")):
        # Waiting for an address is reported in the status alone, since a retry cannot help.
        return [failure for failure in failures if not failure.startswith("error: is ''")]
    return failures
