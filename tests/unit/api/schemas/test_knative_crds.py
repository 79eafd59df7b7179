"""crds/knative/ matches its definitions."""

from ingressctl.api.schemas import knative_crds
from ingressctl.core.kinds import Resource
from ingressctl.extensions.serving import resources
from tools import crds


def test_the_files_are_current():
    stored = {path.name: path.read_text() for path in crds.FOLDER.iterdir()}
    assert stored == crds.render_files(), "run make chart"


def test_every_knative_resource_of_the_controller_has_a_crd():
    used = {
        (item.group, item.kind, item.plural, item.versions[0], item.namespaced)
        for item in vars(resources).values()
        if isinstance(item, Resource) and item.group.endswith("knative.dev")
    }
    assert used == {
        (item.group, item.kind, item.plural, item.version, item.namespaced)
        for item in knative_crds.DEFINITIONS
    }
