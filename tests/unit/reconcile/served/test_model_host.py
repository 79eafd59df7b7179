"""Which object publishes which model, from one reconcile to the next."""

import json
from datetime import UTC, datetime

import pytest

from ingressctl.api import model_host as api
from ingressctl.api.annotations import validation
from ingressctl.api.kserve.config import configmaps
from ingressctl.api.refs import ref_of
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.status import conditions, route_record
from ingressctl.extensions.model_host import model_names
from ingressctl.plan.simulate import engine
from tests.access import builders
from tests.model_manifests import HOST, config, domain, knative_service, service, with_metadata

NOW = datetime(2026, 1, 1, tzinfo=UTC)
SETTINGS = Settings(
    assume="ready",
    write=frozenset({"routes", "workloads", "serving"}),
    ingress_classes=frozenset({"kourier.ingress.networking.knative.dev"}),
)
KINDS = {
    "standard": service,
    "knative-mode": lambda *args, **fields: service(*args, mode="Knative", **fields),
    "knative-service": knative_service,
}
each_kind = pytest.mark.parametrize("build", KINDS.values(), ids=KINDS)


class Cluster:
    """Stores what the controller would, including the records of served routes."""

    def __init__(self, *objects, settings=SETTINGS):
        self.settings, self.snapshot = settings, Snapshot.of((config(), domain()))
        self.apply(*objects)

    def apply(self, *objects):
        stored = ({**(self.snapshot.get(ref_of(obj)) or {}), **obj} for obj in objects)
        self.snapshot = self.snapshot.overlay(stored)
        for _ in range(2):  # a name passes on once the record of its owner has changed
            result = engine.run(self.snapshot, self.settings, now=NOW)
            self.steps = result.steps
            self.snapshot = result.snapshot.overlay(self._record(result))

    def _record(self, result):
        for step in (step for step in result.steps if step.records_routes):
            obj = result.snapshot.get(step.ref)
            text = route_record.build_update(obj, step.output.routes)
            yield {**obj, "status": route_record.with_text(obj.get("status") or {}, text)}

    @property
    def dispatches(self):
        routes = (route for step in self.steps for route in step.output.routes)
        found = ((route.ref.name, group.dispatch) for route in routes for group in route.groups)
        return {name: dispatch for name, dispatch in found if dispatch}

    @property
    def models(self):
        return {name: ",".join(dispatch.names) for name, dispatch in self.dispatches.items()}

    @property
    def codes(self):
        found = (finding.code for step in self.steps for finding in step.findings)
        return {code for code in found if code.startswith(("IC81", "IC4001"))}

    def get_condition(self, name):
        statuses = (step.status or {} for step in self.steps if step.ref.name == name)
        found = (
            conditions.get_condition(status, conditions.MODELS_PUBLISHED) for status in statuses
        )
        return next(filter(None, found), {})


def created(obj, year):
    return with_metadata(obj, creationTimestamp=f"{year}-01-01T00:00:00Z")


def test_the_older_service_gets_a_name_and_the_other_keeps_the_rest():
    cluster = Cluster(created(service("a", "x,y"), 2025), created(service("b", "x"), 2024))
    assert (cluster.models, cluster.codes) == ({"a": "y", "b": "x"}, {"IC8101"})
    assert cluster.get_condition("a")["reason"] == "ModelInUse"
    assert cluster.get_condition("b")["status"] == "True"
    loser = cluster.snapshot.get(ref_of(service("a", None)))
    assert conditions.get_status(loser["status"], "Ready") == "True"


@each_kind
def test_a_served_name_passes_on_only_when_its_owner_drops_it(build):
    cluster = Cluster(created(build("owner", "x"), 2025))
    cluster.apply(created(service("older", "x", namespace="other"), 2020))
    assert cluster.models == {"owner": "x"}
    cluster.apply(created(build("owner", None), 2025))
    assert (cluster.models, cluster.get_condition("owner")) == ({"older": "x"}, {})


@each_kind
def test_a_private_service_leaves_the_host_and_blocks_no_name(build):
    cluster = Cluster(build("a", "x"))
    labels = dict.fromkeys(
        ("networking.kserve.io/visibility", "networking.knative.dev/visibility"), "cluster-local"
    )
    cluster.apply(with_metadata(build("a", "x"), labels=labels), service("b", "x"))
    assert (cluster.models, cluster.codes) == ({"b": "x"}, {"IC8103"})


@each_kind
def test_a_tenant_policy_withdraws_the_names_that_it_does_not_allow(build):
    cluster = Cluster(build("a", "ns/x,gpt"))
    cluster.apply(config(tenants=[{"namespaces": ["*"], "allowedModels": ["{namespace}/*"]}]))
    assert (cluster.models, cluster.codes) == ({"a": "ns/x"}, {"IC8102"})
    assert cluster.get_condition("a")["reason"] == "ModelNotAllowed"
    cluster.apply(
        service("b", "gpt", namespace="gpt"),
        config(tenants=[{"namespaces": ["ns"], "allowedModels": []}]),
    )
    assert cluster.models == {"b": "gpt"}


@each_kind
@pytest.mark.parametrize("mistake", ["annotation", "configuration", "policy"])
def test_a_mistake_leaves_the_served_models_as_they_are(build, mistake):
    cluster = Cluster(build("a", "x", model_affinity="true"))
    before = cluster.dispatches
    cluster.apply(
        {
            "annotation": build("a", "x y"),
            "configuration": config(modelMaxRequestMiB=0),
            "policy": config(tenants=[{"namespaces": ["*"], "allowedModel": []}]),
        }[mistake]
    )
    assert cluster.dispatches == before != {}


@each_kind
def test_other_services_have_the_same_routes_with_and_without_a_model_host(build):
    cluster = Cluster(config(modelHost=""), build("a", None))
    before = [step.output for step in cluster.steps]
    cluster.apply(config())
    assert [step.output for step in cluster.steps] == before


@each_kind
def test_models_are_reported_when_there_is_no_model_host(build):
    cluster = Cluster(build("a", "x"))
    cluster.apply(config(modelHost=""))
    assert (cluster.models, cluster.codes) == ({}, {"IC8103"})


def test_a_service_without_a_public_host_is_reported():
    cluster = Cluster(config(disableIngressCreation=True), service("a", "x"))
    assert "no public host" in cluster.get_condition("a")["message"]


def test_another_provider_reports_the_models_and_blocks_no_name():
    providers = {"Standard": "envoy", "Knative": "istio"}
    other = created(service("a", "x", mode="Knative"), 2020)
    cluster = Cluster(config(provider=providers), other, created(service("b", "x"), 2025))
    assert (cluster.models, cluster.codes) == ({"b": "x"}, {"IC4001"})


@each_kind
def test_no_service_can_have_the_model_host_as_its_own(build):
    cluster = Cluster(build("a", None))
    public = [
        host.name
        for step in cluster.steps
        for route in step.output.routes
        for host in route.hosts()
        if host.reach == "public"
    ]
    cluster.apply(config(modelHost=public[0]))
    routes = (route for step in cluster.steps for route in step.output.routes)
    assert public[0] not in {host.name for route in routes for host in route.hosts()}
    assert cluster.codes == {"IC8104"}


def test_the_hugging_face_server_gets_its_path_prefix():
    default, overridden = service("a", "x"), service("b", "y", model_path_prefix="")
    for obj in (default, overridden):
        obj["spec"]["predictor"]["model"]["modelFormat"]["name"] = "huggingface"
    dispatches = Cluster(default, overridden).dispatches
    assert [dispatch.path_prefix for dispatch in dispatches.values()] == ["/openai", ""]


@pytest.mark.parametrize(
    "annotations",
    [
        {api.MODELS: 'a"b'},
        {api.MODELS: "a\nb"},
        {api.MODELS: "é"},
        {api.MODELS: "x" * 201},
        {api.MODELS: ",".join(f"m{number}" for number in range(101))},
        {api.MODELS: "x", api.AFFINITY: "yes"},
        {api.MODELS: "x", api.REWRITE: 'x=a"b'},
        {api.MODELS: "x", api.REWRITE: "x=a,x=b"},
        {api.MODELS: "x", api.PATH_PREFIX: "/a/../b"},
        {api.MODELS: "x", api.PATH_PREFIX: "/a?b"},
    ],
)
def test_an_invalid_annotation_is_named(annotations):
    [error] = validation.find_errors(builders.service(annotations=annotations), lambda _: True)
    assert list(annotations)[-1] in error.path


@pytest.mark.parametrize(
    "ingress",
    [
        {"modelHost": "*.example.com"},
        {"modelHost": f"{HOST}:80"},
        {"modelHost": HOST, "ingressDomain": HOST, "pathTemplate": "/{{ .Name }}"},
    ],
)
def test_an_invalid_model_host_is_refused(ingress):
    with pytest.raises(configmaps.ConfigError, match="modelHost"):
        configmaps.parse_ingress(json.dumps(ingress), gateway_optional=True)


@pytest.mark.parametrize("path", ["", "/", "v1/x", "/v1/*", "/v1/../sleep", "/a|/b"])
def test_an_extra_path_must_be_exact(path):
    with pytest.raises(configmaps.ConfigError, match="modelExtraPaths"):
        configmaps.parse_ingress(json.dumps({"modelExtraPaths": [path]}), gateway_optional=True)


@pytest.mark.parametrize(("value", "prefix"), [("", ""), ("api", "/api"), ("/a/b", "/a/b")])
def test_the_prefix_variable_of_the_server_decides(value, prefix):
    obj = service("a", "x")
    variable = {"name": "KSERVE_OPENAI_ROUTE_PREFIX", "value": value}
    obj["spec"]["predictor"]["model"] |= {"modelFormat": {"name": "huggingface"}, "env": [variable]}
    assert Cluster(obj).dispatches["a"].path_prefix == prefix


def test_a_revision_gets_longer_timeouts_only_with_another_change():
    def build(models, **predictor):
        obj = service("a", models, mode="Knative")
        obj["spec"]["predictor"] |= predictor
        return obj

    def apply(obj):
        cluster.apply(obj)
        outcome = next(step for step in cluster.steps if step.ref == ref_of(build(None))).outcome
        return next(child.body for child in outcome.children if "template" in child.body["spec"])[
            "spec"
        ]["template"]

    def read_limits(template):
        return tuple(map(template["spec"].get, ("responseStartTimeoutSeconds", "timeoutSeconds")))

    cluster, maximum = Cluster(), domain()
    maximum["metadata"]["name"] = "config-defaults"
    maximum["data"] = {"max-revision-timeout-seconds": "3600"}
    old = apply(build(None))
    assert apply(build("x")) == old
    new = apply(build("x", minReplicas=2))
    assert read_limits(new) == (600, 600)
    assert apply(maximum) == apply(build(None, minReplicas=2)) == new
    assert read_limits(apply(build("x", minReplicas=2, timeout=30))) == (30, 3600)


RELEASED_RECORD = (
    "eJztVclu2zAQ/ZWAZ9tJLkHhcw8NivbSYxAIY2kkEeaickZeEOTfO6PNNpymhVukKJCLzUWzvMf3yIcnk7A0ywdDmDY2"
    "VIu1DnBho5mZ+1BiwpDjN93MUZYCyQ+Yx5mJ24BJIi8Ilf+zmOvN7QoZbmVPP6lSbBuS9E+mjsT9KIBHszQwD7TAHfjG"
    "4SKPXkLWNhSyI4s5yzQh5LXMm3blbC4LMdnKBllhlChgNM9SBAMni33uIUMle1vYa7t9MRk5S4wdWJ01MbFZ3pwV0YSp"
    "dXjSapOwsDnHpJAbZwcgDKlCySKjfaPfHbEkgdRArqsdYxPoQ67nsYsP0sYWbVXLOLTOzUyNUGDSKtpOdBpKDCuHHS3U"
    "xECYnXyVx7i2A1RqV6SNdUBT5JhHpzMF54HzeoDXANcvlvTIdSzGkNI67reOkPKnIeA49MF8Vg5wfk+bfP5VMfdiOd/o"
    "2en09Kgg0ccN9tWhKHTwPDshFr/EAl1XDyiDsrTB8t4sObWoXbL1GNsBdcJBE08GWNWiRyY0x9Bn1mMnnRzO9iqWV4Gu"
    "QaK9TSmOXDQ2BJSGSnCEUgaqgWQ5fs4OVe9uqGOLWmlt139TCDNDpKI584DvIF3qAqpBmv9tD6wDsJUjGEx7Pc5lLJKi"
    "+SHgD6zix0OafPLXNPfRimYk0aSDzmR66+30rlFyX75WxAssIDs1vEb8QMDbs+hhlyX83iJx5u3KLG/vBA9zQ5mqM6EI"
    "YdRf3glT+dP7Q8jMRMGT4M6t0a8RS1mftQQVjoL8qWf6w5kccqkhTt0wCePYE/KBg5Wu98YPIbLQKbdbv8DjTsIKd5nC"
    "pREWOAs0oP41VZe9kEe39T9+K6dG3l/N91fz1VfzP3gK38z2jz8A1RG1wA=="
)
"""What 5ccb62f7 stored for the model x with affinity."""


def test_the_record_of_a_release_without_rewrites_keeps_its_models():
    obj = {**service("a", "x y"), "status": route_record.with_text({}, RELEASED_RECORD)}
    assert model_names.read_served(obj) == api.Membership(("x",), "", has_affinity=True)
