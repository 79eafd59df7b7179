"""Under seeded ConfigMaps, real Knative produces the hosts, gateways and timeouts that we predict.

Knative's controller and webhook create the Routes, Revisions and KIngresses. The prediction gets
only the manifests.
"""

import contextlib
import json

import pytest

from e2e import gateway_config
from e2e.addons import chart, knative, manifests
from e2e.bed import bed as beds
from e2e.bed import gateways, poll
from e2e.knative import client, network_layers
from e2e.pods import objects
from ingressctl.api.refs import ref_of
from ingressctl.core.model import Service, WeightedBackend
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.plan.explain import hop_timeouts
from ingressctl.plan.routing import predicted_routes
from ingressctl.reconcile import registry
from tests import knative_settings
from tests.knative_settings import NAMESPACE

PARTS = (beds.CONTROLLERS,)
LAYERS = (network_layers.ISTIO,)
KINDS = ("ingresses.networking.internal.knative.dev", "virtualservices", "revisions")


@pytest.fixture(scope="module")
def installed(bed, pods, layer):
    knative.install(bed, layer.knative_config)
    layer.install(bed)
    staff = gateway_config.build_istio_gateway("knative-serving/staff", gateways.PLAIN)
    manifests.apply(bed, [staff, objects.build_namespace(NAMESPACE)])
    yield
    chart.check_controllers(bed)


def describe(reader, name):
    """Return the hosts by visibility, the redirect, the gateways and the timeout of a Service."""
    found = {(obj["kind"], ref_of(obj).name): obj for obj in reader.snapshot}
    ingress, routes = (
        found.get(key) for key in (("Ingress", name), ("VirtualService", f"{name}-ingress"))
    )
    if not (ingress and routes):
        return None
    split = WeightedBackend(Service(NAMESPACE, f"{name}-00001"), 80, role="revision")
    return {
        "hosts": sorted(
            (rule["visibility"], sorted(rule["hosts"])) for rule in ingress["spec"]["rules"]
        ),
        "http": ingress["spec"].get("httpOption"),
        "gateways": routes["spec"]["gateways"],
        "timeout": hop_timeouts.get_revision_timeout(split, ref_of(routes), reader).text,
    }


def build_reader(found, **settings):
    return Reader(Snapshot.of(found), Settings(**settings), providers=registry.load_providers())


@pytest.mark.usefixtures("installed")
@pytest.mark.parametrize("seed", range(8))
def test_the_prediction_equals_what_knative_creates(bed, seed):
    case, name = knative_settings.generate(seed, "istio"), f"web{seed}"
    service = case.build_service(name, f"{knative.REGISTRY}/echo")
    offline = build_reader([*case.config_maps, service], assume="ready")
    predicted = describe(predicted_routes.complete(offline).reader, name)
    assert predicted

    for config in case.config_maps:
        bed.kubectl(
            "apply", "--server-side", "--force-conflicts", "-f", "-", stdin=json.dumps(config)
        )
    defaults = case.data["config-defaults"]
    client.wait_until("the webhook has the new defaults", lambda: has_defaults(bed, defaults))
    manifests.apply(bed, [service])

    def read():
        listed = bed.kubectl("get", ",".join(KINDS), "-n", NAMESPACE, "-o=json")
        return describe(build_reader(json.loads(listed)["items"]), name)

    # A controller that has yet to see a ConfigMap corrects its objects afterward.
    with contextlib.suppress(poll.WaitTimeoutError):
        client.wait_until(f"{name} has the predicted routes", lambda: read() == predicted)
    assert read() == predicted
    bed.kubectl("delete", "ksvc", name, "-n", NAMESPACE)


def has_defaults(bed, defaults):
    """Return whether the webhook gives a trial Service both configured timeouts."""

    def admit(timeout):
        trial = knative_settings.Case({}, {}, timeout).build_service("trial")
        flags = ("--dry-run=server", "-o=json", "-f", "-")
        stored = json.loads(bed.kubectl("create", *flags, stdin=json.dumps(trial)))
        return stored["spec"]["template"]["spec"]

    total, start = map(int, defaults.values())
    return (admit(None)["timeoutSeconds"], admit(600).get("responseStartTimeoutSeconds")) == (
        total,
        start,
    )
