"""Generate crds/knative/ from the API definitions (``make chart``)."""

from collections.abc import Mapping
from pathlib import Path

from ingressctl.api.schemas import crds, knative_crds

FOLDER = Path(__file__).resolve().parents[1] / "crds" / "knative"


def render_files() -> Mapping[str, str]:
    """Return the content of each CRD by file name."""
    return crds.render_files(knative_crds.DEFINITIONS)


if __name__ == "__main__":
    for name, text in render_files().items():
        (FOLDER / name).write_text(text, "utf-8")
