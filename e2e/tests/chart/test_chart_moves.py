"""The chart's Gateways and settings in each stage of a move from Istio to Envoy Gateway."""

import json
import shutil

import pytest

from e2e import charts
from e2e.bed import helm
from e2e.history.moves import add_documented
from ingressctl.api.formats.merge_patch import apply_merge_patch

ADD, PRIMARY = "From Istio", "3. Make it the primary provider"
CLASS, DROP = "Change the ingress class", "4. Drop the old provider"
GATEWAY = "istio-system/ingressctl-ingressctl"


@pytest.fixture(autouse=True, scope="module")
def _require_helm():
    charts.require_helm()


def render(*stages, **changes):
    values = add_documented(helm.load_values("istio-scale-to-zero"), *stages)
    return helm.template(apply_merge_patch(values, changes), namespace=charts.NAMESPACE)


@pytest.mark.parametrize(
    ("stages", "local_namespace"),
    [
        ((ADD,), "istio-system"),
        ((ADD, PRIMARY), "istio-system"),
        ((ADD, PRIMARY, CLASS), "envoy-gateway-system"),
        ((ADD, PRIMARY, CLASS, DROP), "envoy-gateway-system"),
    ],
)
def test_both_gateways_stay_and_the_local_one_follows_the_class(stages, local_namespace):
    objects = render(*stages)
    apis = {obj["apiVersion"] for obj in objects if obj["kind"] == "Gateway"}
    assert apis == {"networking.istio.io/v1", "gateway.networking.k8s.io/v1"}
    (config,) = (obj for obj in objects if obj["metadata"]["name"] == "inferenceservice-config")
    ingress = json.loads(config["data"]["ingress"])
    assert ingress["ingressGateway"] == ingress["kserveIngressGateway"] == GATEWAY
    assert ingress["localGatewayService"].split(".")[1] == local_namespace


@pytest.mark.parametrize(
    ("stages", "changes", "remedy"),
    [
        ((ADD, CLASS), {}, "change the class while provider is gateway_api"),
        ((ADD, PRIMARY, DROP), {}, "change knative.ingressClasses before"),
        ((ADD,), {"knative": None}, "list the current class first"),
        ((ADD,), {"knative": None, "providers": ["istio"]}, "is not among providers"),
        ((), {"configuration": {"ingress": {"additionalProviders": ["envoy"]}}}, "cannot serve"),
        ((ADD,), {"tls": {"enabled": False, "secretName": "site"}}, "set tls.enabled to true"),
    ],
)
def test_a_stage_that_would_fail_requests_is_refused(stages, changes, remedy):
    with pytest.raises(helm.HelmError, match=remedy):
        render(*stages, **changes)


def test_the_clean_up_drops_the_previous_class():
    objects = render(ADD, PRIMARY, CLASS, DROP, "5. Clean up")
    assert not [obj for obj in objects if "istio.io" in obj["apiVersion"]]
    assert '"--knative-ingress-class=gateway-api"' in json.dumps(objects)


@pytest.mark.parametrize(
    ("flags", "is_own"),
    [
        ([], True),
        (["--selector=team=a,stage in (live, test),!old"], True),
        (["--selector=team==a,stage,stage notin (test),other!=x"], True),
        (["--selector=team=b"], False),
        (["--selector=team!=a"], False),
        (["--selector=team=a,stage notin (live)"], False),
        (["--selector=!team"], False),
        (["--controllers=-inferencegraph"], True),
        (["--controllers=-inferenceservice"], False),
        (["--controllers=kingress"], False),
        (["--write=workloads"], False),
    ],
)
def test_a_release_counts_only_its_own_routes(tmp_path, monkeypatch, flags, is_own):
    """`helm template` has no cluster, so the owner takes the place of its lookup."""
    chart = shutil.copytree(helm.CHART, tmp_path / "chart")
    moves = chart / "templates" / "_moves.tpl"
    lookup = (
        "lookup $reference.apiVersion $reference.kind $.route.metadata.namespace $reference.name"
    )
    moves.write_text(moves.read_text().replace(lookup, "$.owner"))
    context = {
        "args": ["run", "--write=routes", *flags],
        "route": {"metadata": {"ownerReferences": [{"kind": "InferenceService"}]}},
        "owner": {"metadata": {"labels": {"team": "a", "stage": "live"}}},
    }
    result = f'{{{{ fromJson `{json.dumps(context)}` | include "ingressctl.ownsRoute" | quote }}}}'
    (chart / "templates" / "result.yaml").write_text(f"kind: Result\nisOwn: {result}\n")
    monkeypatch.setattr(helm, "CHART", chart)
    (found,) = helm.template({}, "--show-only=templates/result.yaml", namespace=charts.NAMESPACE)
    assert bool(found["isOwn"]) == is_own
