"""Each cause of a gap is reported for the change that has it, and not for a similar one."""

import pytest

from ingressctl.api.refs import ref_of
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.coverage import objects
from ingressctl.plan.coverage.objects import Accounting, ObjectChange
from tests import llm_manifests as m
from tests.builders import inference_service
from tests.cli.objects import edit

PREDICTOR = {"containers": [{"name": "kserve-container", "image": "model:1"}]}
MODEL = inference_service({"predictor": PREDICTOR}, name="iris", namespace="lab")
ROUTE = m.route("iris", {"name": "iris-predictor", "port": 80})


def list_causes(before, after, *others, **options):
    """Return the causes of the gaps in one change, beside a model and a route to it."""
    old, new = (Snapshot.of(filter(None, (MODEL, ROUTE, *others, obj))) for obj in (before, after))
    change = ObjectChange(ref_of(after or before), before, after, None)
    return [gap.cause for gap in Accounting(old, new, **options).iter_gaps(change)]


def label_namespace(key, value):
    return m.build("v1", "Namespace", "lab", {}, "", labels={key: value})


def build_mesh_policy(**spec):
    return m.build("security.istio.io/v1", "AuthorizationPolicy", "login", spec, "istio-system")


@pytest.mark.parametrize(
    ("key", "policy", "is_reported"),
    [
        ("istio-injection", build_mesh_policy(), True),
        ("istio-injection", build_mesh_policy(selector={"matchLabels": {"app": "shop"}}), False),
        ("istio.io/rev", build_mesh_policy(), False),
    ],
)
def test_a_change_of_injection_matters_to_a_policy_for_the_whole_mesh(key, policy, is_reported):
    causes = list_causes(label_namespace(key, "enabled"), label_namespace(key, "other"), policy)
    assert (objects.MESH_MEMBERSHIP in causes) == is_reported


def test_a_field_that_may_be_newer_than_ingressctl_is_not_checked():
    newer = edit(MODEL, {("spec", "predictor", "futureSetting"): "on"})
    assert list_causes(MODEL, newer) == [objects.UNREAD_FIELDS]


@pytest.mark.parametrize(
    ("name", "expected"), [("iris-predictor", [objects.UNREAD_KIND]), ("shop", [])]
)
def test_only_the_endpoints_of_a_model_are_related(name, expected):
    assert list_causes(None, m.build("v1", "Endpoints", name, {})) == expected


@pytest.mark.parametrize(
    ("after", "router", "is_reported"),
    [
        (m.gateway(listener={"port": 81}), {}, True),
        (m.gateway(listener={"port": 81}), {"gateway": {"refs": [{"name": "inner"}]}}, False),
        (m.gateway(labels={"team": "a"}), {}, False),
    ],
    ids=["any gateway", "another gateway", "same spec"],
)
def test_a_gateway_may_affect_a_service_with_unknown_routes(after, router, is_reported):
    service = m.llm_service(router=router)
    causes = list_causes(m.gateway(), after, service, is_unknown=lambda _: True)
    assert (objects.UNKNOWN_ROUTES in causes) == is_reported


def test_a_description_of_an_unread_kind_is_irrelevant():
    spec = {"targetRef": {"kind": "HTTPRoute", "name": "iris"}, "limit": 1}
    policy = m.build("example.com/v1", "QuotaPolicy", "quota", spec)
    assert list_causes(policy, edit(policy, {("metadata", "labels"): {"team": "a"}})) == []
    assert list_causes(policy, edit(policy, {("spec", "limit"): 2})) == [objects.UNREAD_KIND]


@pytest.mark.parametrize(("issued", "expected"), [("new", []), ("other", [objects.UNKNOWN_TARGET])])
def test_a_certificate_defines_the_secret_that_it_issues(issued, expected):
    old, new = (
        m.gateway(listener={"tls": {"certificateRefs": [{"name": name}]}})
        for name in ("old", "new")
    )
    certificate = m.build(
        "cert-manager.io/v1", "Certificate", "a", {"secretName": issued}, "kserve"
    )
    assert list_causes(old, new, certificate) == expected


@pytest.mark.parametrize(
    ("changes", "expected"),
    [({"timeout": 5}, [objects.FAILING]), ({"nodeSelector": {"gpu": "true"}}, [])],
)
def test_an_edit_of_a_failing_model_is_not_checked_unless_it_changes_only_pods(changes, expected):
    after = edit(MODEL, {("spec", "predictor"): PREDICTOR | changes})
    assert list_causes(MODEL, after, failing={ref_of(MODEL)}) == expected


def test_removing_an_unread_field_is_not_checked():
    before = edit(ROUTE, {("spec", "useDefaultGateways"): "All"})
    assert list_causes(before, ROUTE) == [objects.UNREAD_FIELDS]


def test_without_models_only_an_edit_of_the_platform_is_not_checked():
    old, new = (
        m.build("operators.coreos.com/v1alpha1", "Subscription", "kserve", {"channel": channel})
        for channel in ("stable", "fast")
    )
    accounting = Accounting(Snapshot.of([old]), Snapshot.of([new]))
    assert not any(accounting.iter_gaps(ObjectChange(ref_of(new), None, new, None)))
    assert any(accounting.iter_gaps(ObjectChange(ref_of(new), old, new, None)))
