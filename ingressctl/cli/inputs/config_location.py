"""Find KServe's ConfigMap in manifests, which distributions put in different namespaces."""

from collections.abc import Collection, Iterable

from ingressctl.api.kserve import kserve_controller
from ingressctl.api.records import replace
from ingressctl.api.refs import Raw, kind_of, ref_of
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.core.settings import Settings
from ingressctl.plan.manifests.loader import Document

CONFIG_MAP = "inferenceservice-config"


def default_namespace(documents: Iterable[Document], namespace: str) -> list[Document]:
    """Put the ConfigMap in `namespace` if its manifest leaves the choice to the installer."""
    return [
        replace(
            item, obj={**item.obj, "metadata": {**item.obj["metadata"], "namespace": namespace}}
        )
        if _is_config(item.obj) and not ref_of(item.obj).namespace
        else item
        for item in documents
    ]


def select(settings: Settings, objects: Iterable[Raw], *, flag: str) -> Settings:
    """Use a ConfigMap among `objects`, unless --config-namespace (`flag`) is set."""
    namespaces = list_candidates(objects)
    if flag or not namespaces or settings.config_namespace in namespaces:
        return settings
    return replace(settings, config_namespace=min(namespaces))


def list_candidates(objects: Iterable[Raw]) -> set[str]:
    """Return the namespaces of the ConfigMaps. Of several, KServe reads the one beside it."""
    objects = tuple(objects)
    namespaces = {ref_of(obj).namespace for obj in objects if _is_config(obj)}
    if len(namespaces) < 2:
        return namespaces
    deployments = (obj for obj in objects if kind_of(obj) == DEPLOYMENT)
    running = {ref_of(obj).namespace for obj in filter(kserve_controller.is_running, deployments)}
    return namespaces & running if running else namespaces


def report_choice(chosen: str, candidates: Collection[str], printer: Printer) -> None:
    """Add to the set-up line that another ConfigMap may be the one in use."""
    if chosen in candidates and (others := sorted({*candidates} - {chosen})):
        printer.setup_line.assume(
            f"that the controller reads namespace {chosen} "
            f"({CONFIG_MAP} is also in {', '.join(others)}; see --config-namespace)"
        )


def has_config(documents: Iterable[Document]) -> bool:
    """Return whether the ConfigMap is among the documents."""
    return any(_is_config(item.obj) for item in documents)


def _is_config(obj: Raw) -> bool:
    return obj.get("kind") == "ConfigMap" and ref_of(obj).name == CONFIG_MAP
