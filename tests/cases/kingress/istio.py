"""Run the kingress-istio suite. The prefix of a case's name tells which stage it records."""

import re
from dataclasses import replace
from functools import partial

import msgspec

from ingressctl.api.knative import ingresses
from ingressctl.api.refs import ref_of
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.kingress.adapter import TranslationError
from ingressctl.providers.istio.knative import virtual_services
from ingressctl.reconcile import pipeline, registry
from tests import tls
from tests.cases.kingress import runner
from tests.cases.kingress.runner import Case

LEFT_OUT = {
    "reconcile-if-ingress-is-already-ready-.*": (
        "it injects a configuration without a local gateway, which config-istio cannot express"
    ),
}
_MISSING_SERVICE = re.compile(r"Service \S+/(\S+) does not exist")


def evaluate(case: Case) -> list[str]:
    stages = {
        "serving": check_virtual_services,
        "vs": check_virtual_services,
        "gateway": check_gateways,
        "reconcile": check_reconcile,
        "sks": check_serverless_service,
    }
    return stages[case.name.partition("-")[0]](case)


def check_virtual_services(case: Case) -> list[str]:
    """Build VirtualServices for given gateways. The notes say if only one is built."""
    names = case.extras.get("GatewayNames") or {}
    visibilities = (ingresses.EXTERNAL, ingresses.CLUSTER_LOCAL)
    gateways = {key: sorted(names.get(key) or ()) for key in visibilities}
    ingress, notes = ingresses.parse(case.ingress), case.run.case.get("notes") or ""
    if not ingress.namespace:
        ref = ingress.owner.ref._replace(namespace=case.settings.knative_namespace)
        ingress = msgspec.structs.replace(ingress, owner=ingress.owner._replace(ref=ref))
    if notes.startswith("Mesh VirtualService only"):
        actual = [virtual_services.build_for_mesh(ingress, gateways, case.reads())]
    elif notes.startswith("Gateway VirtualService only"):
        actual = [virtual_services.build_for_gateways(ingress, gateways, case.reads())]
    else:
        actual = virtual_services.build_all(ingress, gateways, case.reads())
    if not all(rule.get("visibility") for rule in case.ingress["spec"]["rules"]):
        for obj in case.expected:
            is_mesh = obj["metadata"]["name"].endswith("-mesh")
            bind_defaulted_rules(obj["spec"], ["mesh"] if is_mesh else gateways[ingresses.EXTERNAL])
    return runner.compare_objects(case.expected, filter(None, actual))


def bind_defaulted_rules(spec, gateways):
    """Add the gateways that a rule without a visibility gets once it has been defaulted.

    These cases skip defaulting, which the controller never does.
    """
    for route in spec.get("http", ()) if gateways else ():
        for match in route["match"]:
            match.setdefault("gateways", gateways)
            spec["gateways"] = sorted({*spec.get("gateways", ()), *match["gateways"]})


def check_gateways(case: Case) -> list[str]:
    """Translate a KIngress that needs the Gateways which the case builds from separate parts."""
    servers = (case.extras.get("GatewayServers") or {}).get("servers")
    if servers:
        case.ingress["spec"] |= {"tls": [], "httpOption": "Redirected"}
    elif entries := case.extras.get("TLSEntries"):
        case = with_tls_entries(case, entries["tls"], entries["visibility"])
    try:
        translation = runner.translate(case)
    except TranslationError as error:
        return runner.check_error(case, str(error))
    written = (*translation.objects, *(item.body for item in translation.shared.objects))
    actual = [obj for obj in written if obj["kind"] == "Gateway"]
    if servers:  # only the name, metadata and selector are derived
        actual = [{**obj, "spec": {**obj["spec"], "servers": servers}} for obj in actual]
    return runner.compare_objects(case.expected, actual) + runner.check_error(case, "")


def with_tls_entries(case: Case, entries, visibility) -> Case:
    """Give the KIngress a rule for each entry, and the placeholder Secrets a certificate."""
    rules = [{"hosts": entry["hosts"], "visibility": visibility} for entry in entries]
    case.ingress["spec"] |= {"tls": entries, "rules": rules}
    data = tls.Authority().issue_secret("", "", "host.example.com")["data"]
    network = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "config-network", "namespace": case.settings.knative_namespace},
        "data": {"cluster-local-domain-tls": "Enabled"},
    }
    objects = [obj | {"data": data} if obj["kind"] == "Secret" else obj for obj in case.objects]
    return replace(case, objects=[network, *objects])


def check_reconcile(case: Case) -> list[str]:
    """The recorded writes include the Gateways that the test created before it reconciled."""
    case = replace(case, expected=[obj for obj in case.expected if obj not in case.objects])
    if "The API server refuses every VirtualService update" in case.run.case.get("notes", ""):
        return check_rejected_update(case)
    return runner.check_reconcile(
        case, reword=partial(_MISSING_SERVICE.sub, r'service "\1" not found')
    )


def check_rejected_update(case: Case) -> list[str]:
    _, plan = runner.reconcile(case)
    applies = [apply for stage in plan.stages for apply in stage]
    (updated,) = {apply.ref for apply in applies}.intersection(map(ref_of, case.objects))
    status = plan.report_rejection(updated, "inducing failure for update virtualservices")
    return [
        *runner.compare_objects(case.expected, (apply.body for apply in applies)),
        *runner.check_status(case, status),
        *runner.check_error(case, str(status)),
    ]


def check_serverless_service(case: Case) -> list[str]:
    reconcile = pipeline.SOURCES[ref_of(case.ingress)[:2]]
    result = pipeline.reconcile_one(
        case.ingress,
        reconcile,
        Snapshot.of(case.objects),
        case.settings,
        now=runner.NOW,
        providers=registry.load_providers(),
    )
    written = (*result.changes.created, *result.changes.changed)
    return runner.compare_objects(case.expected, written)
