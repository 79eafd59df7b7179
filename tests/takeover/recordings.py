"""The recorded clusters that ingressctl takes over."""

from collections.abc import Iterator
from pathlib import Path

from ingressctl.plan.manifests import loader
from ingressctl.plan.manifests.loader import Document

FOLDERS = sorted(path.parent for path in Path(__file__).parent.glob("*/inferenceservices.yaml"))


def documents(path: Path) -> Iterator[Document]:
    parsed = loader.parse(path.read_bytes(), path.name)
    assert not parsed.errors
    yield from parsed.documents
