"""A remedy is offered exactly where following it has an effect."""

import ast
import json
import re
from functools import cache
from pathlib import Path

import pytest
import yaml

import ingressctl
from ingressctl.api.annotations import keys, registry
from ingressctl.api.kserve import releases, upstream
from ingressctl.api.kserve.config import config_checks, configmaps, known_settings
from ingressctl.core import findings
from ingressctl.core.controllers import controller, remedies
from ingressctl.core.results.outcome import Finding
from ingressctl.plan.checks import finding_report
from tests import tiers
from tests.builders import inference_service
from tests.cli.cli_runner import run
from tools.upstream import field_types

PLATFORMS = [
    *((setup, row.name) for setup in ("kserve", "beside") for row in releases.RELEASES),
    ("ingressctl", releases.DEVELOPMENT),
]
IGNORED = {"IC7407", "IC7408", "IC7450", "IC7451"}
"""The codes for a field or setting that the cluster's controllers do not act on."""

MODEL = {"modelFormat": {"name": "sklearn"}, "storageUri": "s3://models/iris"}
CANARY = {"spec": {"canary": [{"trafficPercent": 10, "predictor": {"name": "v2", "model": MODEL}}]}}
GATEWAY_API = {"ingress": {"enableGatewayApi": True}}
EDITS = {
    remedies.USE_CANARY: CANARY,
    remedies.MOVE_PORT_TO_CANARY: CANARY,
    remedies.ENABLE_GATEWAY_API: GATEWAY_API,
    remedies.GET_HTTP_ROUTES: GATEWAY_API,
    remedies.DISABLE_ROUTE_TIMEOUT: {"ingress": {"disableHTTPRouteTimeout": True}},
    remedies.NAME_IMPLEMENTATION: {"ingress": {"gatewayImplementation": "nginx"}},
    remedies.REDIRECT_TO_HTTPS: {"ingress": {"httpsRedirect": True}},
    remedies.SET_PATH_HOSTS: {"ingress": {"pathTemplateHosts": ["models.test"]}},
    remedies.GET_VIRTUAL_SERVICE: {"ingress": {"provider": {"Standard": "istio"}}},
    remedies.REQUIRE_CREDENTIALS: {"annotations": {"ingressctl.dev/api-keys": "iris-keys"}},
}
"""What a user who follows each remedy writes."""


def check(setup, release, *, ingress=(), annotations=(), spec=(), mode="RawDeployment"):
    """Return the help of each finding by its code."""
    defaults = {"ingressGateway": "a/b", "ingressService": "b.a", "kserveIngressGateway": "a/b"}
    config = {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "inferenceservice-config", "namespace": "kserve"},
        "data": {
            "ingress": json.dumps(defaults | dict(ingress)),
            "deploy": json.dumps({"defaultDeploymentMode": mode}),
        },
    }
    service = inference_service(
        {"predictor": {"model": MODEL, "minReplicas": 4}, **dict(spec)},
        name="iris",
        annotations=dict(annotations),
    )
    return check_text(setup, release, yaml.safe_dump_all([config, service]))


@cache
def check_text(setup, release, text):
    flags = ("--setup", setup, "--kserve-release", release, "-o", "json")
    done = run("check", "-f", "-", "--against", "none", *flags, stdin=text.encode())
    return {item["code"]: item["help"] for item in json.loads(done.out)["findings"]}


def has_effect(edit, setup, release):
    found = check(setup, release, **edit)
    assert not {"IC1102", "IC1103", "IC1302"} & found.keys(), "the edit is invalid"
    return IGNORED.isdisjoint(found)


@pytest.mark.parametrize(("setup", "release"), tiers.sample(PLATFORMS, 4))
def test_a_remedy_is_offered_exactly_where_it_works(setup, release):
    writer = controller.describe(setup, release)
    offered = {remedy.text: bool(remedies.offer(writer, remedy)) for remedy in EDITS}
    assert offered == {
        remedy.text: has_effect(edit, setup, release) for remedy, edit in EDITS.items()
    }
    if remedies.offer(writer, remedies.INSTALL_FOR_CANARY):
        assert has_effect(CANARY, "beside", release)
    if remedies.offer(writer, remedies.UPGRADE_FOR_CANARY):
        assert has_effect(CANARY, setup, "0.20")
    assert bool(remedies.offer(writer, remedies.TURN_ON_SWITCH)) == (setup != "kserve")


def test_every_remedy_is_tried():
    declared = {value for value in vars(remedies).values() if isinstance(value, remedies.Remedy)}
    assert declared == {*EDITS, *remedies.WAYS_TO_CANARY, remedies.TURN_ON_SWITCH}


def test_a_plan_on_an_old_release_is_not_sent_to_a_field_that_it_rejects():
    plan = {"ingressctl.dev/rollout": "steps: [{weight: 10}]"}
    found = check("beside", "0.18.1", annotations=plan, mode="Serverless")
    assert found["IC7201"].startswith("install ingressctl with rollouts")


OLDEST, NEWEST = map(upstream.load_settings, (releases.OLDEST, releases.NEWEST))
LIMITED_SETTINGS = {
    *(
        change.removeprefix("+ ").partition(".")[2]
        for change in field_types.list_changes(
            *map(upstream.load_types, (releases.OLDEST, releases.NEWEST))
        )
        if change.startswith("+ Inference")
    ),
    *(
        name
        for key in config_checks.MODELS
        for name in NEWEST.config[key] - OLDEST.config.get(key, frozenset())
        if not name.islower()
    ),
    *(
        f"ingress.{name}"
        for name in known_settings.list_ingress_extensions(configmaps.IngressConfig.model_fields)
    ),
    *(registry.BY_KEY.keys() - {keys.IGNORE}),
}
GIVEN_ONLY_WHERE_READ = {
    # These follow from a setting that only ingressctl's controller reads.
    "IC5006",
    "IC8005",
    "IC8006",
    "extensions/model_host/membership.py",
    "providers/contour/lowering.py",
    "sources/kserve/common/provider_moves.py",
    # These are about the weights of existing canaries.
    "providers/contour/provider.py",
    "reconcile/served/forwarding.py",
    # These ask whether the release of KServe's LLM controller has the setting.
    "plan/explain/checks/pools/istio_checks.py",
    "sources/kserve/llm_service/http_route.py",
    # These turn off a setting that is in effect.
    "plan/traffic/checks/comparison_path.py",
    "sources/kserve/inferenceservice/alias/in_cluster.py",
}
ADVICE = re.compile(
    rf"(?:^|[;,] |or )(?:use|set|add) [^;,]*(?:{'|'.join(map(re.escape, LIMITED_SETTINGS))})"
)


def test_no_other_advice_names_a_setting_that_a_controller_ignores():
    package = Path(ingressctl.__file__).parent
    advising = {code for code, row in findings.TABLE.items() if ADVICE.search(row.help)}
    for file in package.rglob("*.py"):
        source = file.read_text()
        if file.parent.name != "finding_codes" and any(name in source for name in LIMITED_SETTINGS):
            nodes = ast.walk(ast.parse(source))
            texts = (str(node.value) for node in nodes if isinstance(node, ast.Constant))
            if any(map(ADVICE.search, texts)):
                advising.add(str(file.relative_to(package)))
    assert sorted(advising - {"core/controllers/remedies.py"} - GIVEN_ONLY_WHERE_READ) == [], (
        "declare it in core/controllers/remedies.py"
    )


def test_a_finding_with_another_remedy_is_not_a_new_one():
    old, new = Finding.of("IC3202", remedy="a"), Finding.of("IC3202", remedy="b")
    assert finding_report.compare([old], [new]) == finding_report.Comparison((), (), (new,))
