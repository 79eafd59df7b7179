"""Taking over from Knative Serving creates no Revision and restarts no pod."""

import copy
import re
from datetime import datetime
from pathlib import Path
from typing import NamedTuple

import pytest
import yaml

from ingressctl.api.knative import keys
from ingressctl.api.refs import labels_of, ref_of
from ingressctl.api.switches import Switch
from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.extensions.serving import resources
from ingressctl.plan.simulate import engine
from ingressctl.sources.knative.revision.deployment import INPUTS_LABEL
from tests import tiers
from tests.cases import case_loader
from tests.cli.cli_runner import run

HERE = Path(__file__).parent
TIMESTAMP = re.compile(r"(?:creationTimestamp|lastTransitionTime)\W+([-\dT:]+Z)")


class Dump(NamedTuple):
    snapshot: Snapshot
    taken: datetime

    def take_over(self, compat, *changed, **options):
        settings = Settings(write=frozenset({"serving"}), compat=Compat.parse(compat), **options)
        simulation = engine.run(self.snapshot.overlay(changed), settings, now=self.taken)
        assert simulation.passes < engine.MAX_PASSES
        return simulation.snapshot

    def list_changes(self, after):
        refs = {*map(ref_of, self.snapshot), *map(ref_of, after)}
        return sorted(ref for ref in refs if self.snapshot.get(ref) != drop_label(after.get(ref)))


def list_folders():
    upstream = case_loader.get_upstream_folder()
    roots = (HERE, upstream.resolve().parent / "takeover") if upstream else (HERE,)
    return [path.parent for root in roots for path in sorted(root.glob("*/ksvcs.yaml"))]


def load(folder):
    """Load a dump without the dummy certificates, which would make its KIngresses fail."""
    texts = [path.read_text() for path in folder.glob("*.yaml") if path.name != "secrets.yaml"]
    objects = (obj for text in texts for obj in yaml.load(text, yaml.CSafeLoader)["items"])
    taken = max(time for text in texts for time in TIMESTAMP.findall(text))
    return Dump(Snapshot.of(objects), datetime.fromisoformat(taken))


def drop_label(obj):
    """Remove the label that a Deployment gets at the take-over. It is not on the pods."""
    if obj is None or obj["kind"] != "Deployment" or INPUTS_LABEL not in labels_of(obj):
        return obj
    labels = {key: value for key, value in labels_of(obj).items() if key != INPUTS_LABEL}
    return {**obj, "metadata": {**obj["metadata"], "labels": labels}}


@pytest.fixture(scope="module", params=tiers.sample(list_folders()), ids=lambda folder: folder.name)
def dump(request):
    return load(request.param)


def test_nothing_changes_under_kserve(dump):
    assert dump.snapshot.has_any(resources.REVISION.identity)
    assert dump.list_changes(dump.take_over("kserve", ingress_classes=())) == []


def test_by_default_only_private_tags_are_hidden(dump):
    compat = f"better,-{Switch.HIDE_PRIVATE_TAGS}"
    assert dump.list_changes(dump.take_over(compat, ingress_classes=())) == []
    changed = dump.list_changes(dump.take_over("better", ingress_classes=()))
    assert {ref.kind for ref in changed} <= {"Ingress", "Route", "Service"}


@pytest.mark.slow
def test_a_preview_shows_no_change_to_deployments():
    folder = HERE / "knative-serving"
    command = ("preview", "-f", folder / "ksvcs.yaml", "--against", folder, "--knative-serving")
    assert "Deployment" not in run(*command).out
    assert INPUTS_LABEL in run(*command, "--show-all").out


def test_removing_a_field_that_knative_wrote_creates_one_revision():
    dump = load(HERE / "knative-serving")
    services = dump.snapshot.list(resources.KSERVICE.identity)
    service = copy.deepcopy(next(obj for obj in services if ref_of(obj).name == "warm"))
    del service["spec"]["template"]["metadata"]
    service["metadata"]["generation"] += 1
    after = dump.take_over("better", service, fresh=frozenset({ref_of(service)}))
    revisions = after.list(resources.REVISION.identity, labels={keys.SERVICE: "warm"})
    assert {ref_of(obj).name: labels_of(obj)[keys.ROUTING_STATE] for obj in revisions} == {
        "warm-00001": "reserve",
        "warm-00002": "active",
    }
    assert not any("min-scale" in key for key in revisions[1]["metadata"]["annotations"])
