"""Every error of `check` is denied by the webhook too, or has a reason why it is not."""

import fnmatch

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core import findings
from ingressctl.core.kinds import CONFIG_MAP
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.checks import runner
from ingressctl.plan.simulate import engine
from ingressctl.reconcile import registry
from ingressctl.reconcile.admission import decisions
from tests.access.builders import KEYS
from tests.unit.plan.checks import objects
from tests.unit.plan.checks.examples import EXAMPLES
from tests.unit.plan.checks.findings import NOW
from tests.unit.providers import kingress_cluster

DENIED = {"IC1102", "IC1110", "IC1111", "IC1122", "IC1301", "IC1302", "IC2003", "IC2501", "IC3202"}
DENIED |= {"IC8011"}
NOT_DENIED = {
    "it depends on the routing settings, which can change later; the status reports it": (
        "IC2001 IC2002 IC2502 IC2701 IC3201 IC4101 IC4160 IC4602 IC5006 IC5070 IC8102 IC8104"
    ),
    "it depends on Knative's settings, and Knative's rules refuse the generated Service": (
        "IC2070 IC3210 IC3608"
    ),
    "KServe admits it, and the API server refuses the generated Deployment": "IC3615",
    "it depends on other objects, which may be applied in any order": (
        "IC1304 IC2004 IC2101 IC2503 IC2505 IC2509 IC3001 IC4201 IC4401 IC5001 IC5003 IC5101 "
        "IC3609 IC3619 IC7204 IC8101"
    ),
    "it is about routes, policies or gateways, which the webhook does not intercept": (
        "IC2201 IC2202 IC2203 IC2301 IC3302 IC3305 IC3328 IC3401 IC4604 IC4606 IC5004 IC5005 "
        "IC4710 IC4711 IC5009 IC59*"
    ),
    "it is about a file, not about an object": "IC1761",
    "it is about the installation, not about an object": ("IC1980 IC57*"),
    "it depends on the gateway, on tenant policies or on a Secret; the status reports it": (
        "IC8001 IC8002 IC8004 IC8005 IC8007 IC8012 IC8015"
    ),
    "it is about an LLMInferenceService, which the webhook does not intercept": "IC8201 IC8221",
    "it is denied except beside OpenShift AI, which enforces the annotation": "IC8006",
    "it is denied only beside KServe and another networking layer": "IC6012",
    "only the webhook reports it, for an update; `check` reports IC8004": "IC8052",
    "only the webhook reports it, beside KServe; `check` reports IC8007": "IC8053",
    "it is about a cluster without ingressctl, or about routes that KServe has left": "IC74*",
    "only the controller reports it, after a write": "IC7104",
    "it is denied only for an update, which has tests of its own": "IC7215",
    "it is about a service whose controller and webhook are gone": "IC7219",
    "only `probe` reports it, from a gateway's response": "IC90*",
}
KINGRESS = objects.obj(
    "networking.internal.knative.dev/v1alpha1",
    "Ingress",
    "app",
    "shop",
    annotations={"networking.knative.dev/ingress.class": "istio.ingress.networking.knative.dev"},
    spec={"rules": [kingress_cluster.rule()]},
)
INPUTS = (
    *(
        (item.code, item.finds)
        for item in EXAMPLES
        if item.code in DENIED and item.compat == "better"
    ),
    ("IC1301", (objects.config(), objects.standard(predictor={"minReplicas": "one"}))),
    ("IC8011", (objects.config(), objects.standard(predictor={"annotations": KEYS}))),
    ("IC2501", (objects.config(), KINGRESS)),
)


def test_every_error_is_denied_or_has_a_reason():
    patterns = [*DENIED, *(code for codes in NOT_DENIED.values() for code in codes.split())]
    errors = [code for code, row in findings.TABLE.items() if row.level == "error"]
    listed = [code for pattern in patterns for code in fnmatch.filter(errors, pattern) or [pattern]]
    assert sorted(listed) == sorted(errors), "add each new error to DENIED or NOT_DENIED"
    assert {code for code, _ in INPUTS} == DENIED


@pytest.mark.parametrize(("code", "inputs"), INPUTS, ids=[code for code, _ in INPUTS])
def test_the_webhook_denies_the_object_that_check_reports(code, inputs):
    world = Snapshot.of(inputs)
    simulation = engine.run(world, Settings(), now=NOW)
    reported = runner.collect_findings(simulation, base=world, settings=Settings())
    (ref,) = {item.refs[0] for item in reported if item.code == code}
    settings = Settings(write=frozenset({"routes", "serving"}))
    reads = Reader(world, settings, providers=registry.load_providers())
    (obj,) = (item for item in inputs if ref_of(item) == ref)
    review = decisions.review_config_map if ref[:2] == CONFIG_MAP else decisions.review_object
    assert review(obj, None, reads).errors
