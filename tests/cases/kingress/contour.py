"""Run the kingress-contour suite. A case's prefix tells which stage it records."""

from dataclasses import replace

from ingressctl.api.knative import ingresses
from ingressctl.core.kinds import HTTP_PROXY, SERVICE
from ingressctl.providers.contour import config
from ingressctl.providers.contour.knative import adapter, endpoint_probe, proxies
from tests.cases.kingress import runner, takeover
from tests.cases.kingress.runner import Case

LEFT_OUT = {
    "reconcile-probe-error-.*": (
        "a mock of net-contour's prober returns an error; probes here have only results"
    ),
}


def evaluate(case: Case) -> list[str]:
    if case.name.startswith("reconcile-"):
        return check_reconcile(case)
    ingress, reads = ingresses.parse(case.ingress), case.reads()
    settings = config.load(reads)
    if case.name.startswith("endpoint-probe-"):
        actual = [endpoint_probe.build(ingress, reads.list(HTTP_PROXY), settings, reads)]
    else:
        actual = proxies.build_all(ingress, proxies.list_hosts(ingress, settings, reads), (), reads)
    failures = runner.compare_objects(case.expected, filter(None, actual))
    if case.name.startswith("serving-"):
        failures += takeover.check_preview(case, case.expected)
    return failures


def check_reconcile(case: Case) -> list[str]:
    """The input is a whole cluster, and the notes give the result of the probes."""
    case.settings = replace(case.settings, listed=frozenset({SERVICE}))
    is_ready = "injected by the test: ready" in case.run.case.get("notes", "")
    return runner.check_reconcile(case, lambda key, _: is_ready and key == adapter.HOSTS_KEY)
