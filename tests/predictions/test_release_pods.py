"""The rules for autoscalers, tracing and storage that depend on KServe's release."""

import re

import pytest

from ingressctl.api.admission import storage_hosts
from ingressctl.core.snapshot import Snapshot
from ingressctl.reconcile.admission import admission_review
from tests import builders
from tests.cli.cli_runner import run
from tests.cli.conftest import alone  # noqa: F401
from tests.predictions.releases import (
    MODEL,
    config,
    kserve_deployment,
    manager,
    select,
    service,
    simulate,
    stored,
    write,
)

KEDA = {"serving.kserve.io/autoscalerClass": "keda"}
CUSTOM = {"containers": [{"name": "kserve-container", "image": "pre:1"}]}
INTERNAL = service("Standard", predictor={"model": {**MODEL, "storageUri": "http://f.a.svc/m"}})


def scaled(target, source="external", annotations=KEDA, **spec):
    query = {"backend": "prometheus", "serverAddress": "http://p:9090", "query": "queue"}
    kind = "External" if source == "external" else "PodMetric"
    metrics = [{"type": kind, source: {"metric": query, "target": target}}]
    predictor = {"model": MODEL, "autoScaling": {"metrics": metrics}}
    return service("Standard", annotations, predictor, **spec)


def list_rejecters(obj):
    """Return the releases that reject an object, and "alone" if ingressctl does without KServe."""
    snapshot = Snapshot.of([config()])
    setups = {name: select(name) for name in ("0.20", "0.21", "0.22")}
    setups["alone"] = select("", "ingressctl")
    return " ".join(
        name
        for name, settings in setups.items()
        if admission_review.review(obj, old=None, snapshot=snapshot, settings=settings).rejections
    )


@pytest.mark.parametrize(
    ("obj", "rejecters"),
    [
        (scaled({"type": "Value", "value": "5"}, transformer=CUSTOM), ""),
        (scaled({"type": "AverageValue", "averageValue": "5"}), "0.20 0.21"),
        (scaled({"type": "AverageValue", "value": "5"}, "podmetric"), "0.20 0.21 0.22"),
        (scaled({"type": "Utilization", "averageUtilization": 5, "value": "5"}), "0.22"),
        (scaled({"type": "Value"}), "0.20 0.21 0.22 alone"),
        (scaled({"value": "5"}, annotations=dict.fromkeys(KEDA, "hpa")), "0.20 0.21 0.22"),
        (service("Knative", KEDA), "0.21 0.22"),
        (service("Standard", KEDA), "0.21 0.22 alone"),
        (service("Standard", tracing={}), ""),
        (service("Standard", tracing={"sampler": "sometimes"}), "0.21 0.22 alone"),
        (service("Standard", tracing={"exporterEndpoint": "otel:4317"}), "0.21 0.22 alone"),
        (service("Standard", tracing={"exporterEndpoint": "https://[fd00::1]:4318/v1"}), ""),
        (INTERNAL, "0.22"),
        (
            service(
                "Standard", transformer={**CUSTOM, "storageUris": [{"uri": "http://10.0.0.1"}]}
            ),
            "0.22",
        ),
    ],
)
def test_each_release_has_its_own_rules(obj, rejecters):
    assert list_rejecters(obj) == rejecters


@pytest.mark.parametrize(
    "uri",
    """
    http://files.ml.svc:8080/m https://user@FILES.ml.svc.cluster.local./m http://localhost/m
    https://models.corp.internal/m http://10.1.2.3/m http://100.64.0.1/m http://[fd00::1]/m
    http://[::ffff:192.168.0.1]/m http://167772161/m http://010.0.0.1/m http:///m
    oci://model:v1 s3://bucket/100%
    """.split(),
)
def test_a_refused_storage_uri(uri):
    assert storage_hosts.find_refusal(uri)


@pytest.mark.parametrize(
    "uri",
    """
    https://example.com/m?x=100% http://files.ml/m http://8.8.8.8/m http://[2606:4700::1]/m
    https://0day.example.com/m s3://bucket.svc/m oci://registry:5000/model:v1 hf://org/model:rev
    pvc://claim/a%20b /mnt/models
    """.split(),
)
def test_an_accepted_storage_uri(uri):
    assert not storage_hosts.find_refusal(uri)


@pytest.mark.parametrize(
    ("source", "key"), [("external", "threshold"), ("podmetric", "targetValue")]
)
@pytest.mark.parametrize(
    ("release", "setup", "expected"),
    [
        ("0.21", "kserve", (None, "3")),
        ("0.22", "kserve", ("AverageValue", "5")),
        ("0.21", "ingressctl", ("AverageValue", "5")),
    ],
)
def test_the_target_type_reaches_the_trigger(release, setup, expected, source, key):
    obj = scaled({"type": "AverageValue", "value": "3", "averageValue": "5"}, source)
    objects = simulate(release, config(), obj, setup=setup)
    (trigger,) = objects["ScaledObject", "m-predictor"]["spec"]["triggers"]
    assert (trigger.get("metricType"), trigger["metadata"][key]) == expected


@pytest.fixture
def check(tmp_path):
    def check(objects, base=None, *flags):
        against = write(tmp_path / "base.json", base) if base else "none"
        path = write(tmp_path / "input.json", objects)
        result = run("check", "-f", path, "--against", against, "-o", "json", *flags)
        return result.code, set(re.findall(r'"(IC\d+)"', result.out))

    return check


def test_an_upgrade_reports_a_stored_service_that_it_would_freeze(check):
    base = [config(), builders.runtime(), manager("kserve/kserve-controller:v0.21.0")]
    base.append(stored(INTERNAL, deploymentMode="Standard"))
    code, found = check([kserve_deployment("0.22.0")], base)
    assert (code, "IC7470" in found) == (1, True)
    assert check([kserve_deployment("0.21.1")], base)[0] == 0


@pytest.mark.parametrize(
    ("obj", "release", "code"),
    [(INTERNAL, "0.22", "IC7470"), (service("Knative", KEDA), "0.21", "IC7471")],
)
def test_a_stored_service_that_kserve_refuses_is_reported(tmp_path, obj, release, code):
    mode = obj["metadata"]["annotations"]["serving.kserve.io/deploymentMode"]
    objects = [config(), builders.runtime(), manager(f"kserve/kserve-controller:v{release}.0")]
    path = write(tmp_path / "dump.json", [*objects, stored(obj, deploymentMode=mode)])
    assert code in run("check", "--against", path).out


@pytest.mark.parametrize("setup", ["beside", "ingressctl"])
def test_a_later_rule_does_not_stop_the_routes_of_a_stored_service(setup):
    obj = {**INTERNAL, "spec": {**INTERNAL["spec"], "tracing": {"sampler": "sometimes"}}}
    assert ("Ingress", "m") in simulate("0.22", config(), obj, setup=setup)


@pytest.mark.parametrize(("tag", "is_reported"), [("v0.21.0", False), ("v0.22.0", True)])
def test_a_newer_storage_initializer_is_reported_without_kserve(check, tag, is_reported):
    keys = {"storageInitializer": {"image": f"docker.io/kserve/storage-initializer:{tag}"}}
    _, found = check([config(keys=keys), INTERNAL], None, "--setup", "ingressctl")
    assert ("IC7470" in found) == is_reported


@pytest.mark.parametrize(("release", "is_reported"), [("0.21", True), ("0.22", False)])
def test_tracing_without_effect_is_reported(check, release, is_reported):
    objects = [config(), service("Standard", tracing={})]
    _, found = check(objects, None, "--setup", "kserve", "--kserve-release", release)
    assert ("IC7450" in found) == is_reported


@pytest.mark.parametrize("release", ["0.20", "0.21", "0.22"])
def test_an_overridden_port_of_a_stock_runtime_fails_only_on_one_release(check, release):
    model = {**MODEL, "args": ["--http_port", "8085"], "ports": [{"containerPort": 8085}]}
    objects = [config(), service("Standard", predictor={"model": model})]
    _, found = check(objects, None, "--setup", "kserve", "--kserve-release", release)
    assert ("IC7472" in found) == (release == "0.21")
