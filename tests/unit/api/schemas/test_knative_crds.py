"""crds/knative/ matches its definitions. Run this module to regenerate the files."""

from pathlib import Path

from ingressctl.api.schemas import crds, knative_crds
from ingressctl.core.kinds import Resource
from ingressctl.core.serving import resources

FOLDER = Path(__file__).parents[4] / "crds" / "knative"
FILES = crds.render_files(knative_crds.DEFINITIONS)


def test_the_files_are_current():
    stored = {path.name: path.read_text() for path in FOLDER.iterdir()}
    assert stored == FILES, f"run python -m {__name__}"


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


if __name__ == "__main__":
    for name, text in FILES.items():
        (FOLDER / name).write_text(text)
