"""Choose the inputs that describe the cluster of a baseline directory, and not a change to it.

In ``-f config.yaml -f model.yaml --against old-model.yaml``, the ConfigMap says where both versions
of the model run. Without it, the baseline would get KServe's defaults, and every URL would seem to
move. A Git commit borrows nothing, because it is read from the same paths as the input.

The baseline also borrows a ConfigMap if the input adds or edits a service too, and is not another
version of the baseline's folder. Commands that show only the result, such as `explain`, always
borrow it.
"""

import os.path
from collections.abc import Sequence
from pathlib import PurePath

from ingressctl.api.refs import Raw, ref_of
from ingressctl.cli.output.console import Printer
from ingressctl.core.kinds import CONFIG_MAP, KNATIVE_SERVICE
from ingressctl.core.settings import Settings
from ingressctl.plan.manifests import folder_filter
from ingressctl.plan.manifests.overlay import InputObject, Overlay
from ingressctl.plan.simulate import engine


def select(
    files: Overlay, settings: Settings, paths: Sequence[str], *, compares: bool, is_copy: bool
) -> list[Raw]:
    """Return the objects to lend to the baseline. `files` is the input without --set.

    `compares` is set for a command that reports the change. `is_copy` means that the input has
    another version of the baseline's folder.
    """
    sources = engine.select_sources(settings)
    kinds = {*sources, KNATIVE_SERVICE}
    services = [item for item in files.inputs if item.ref.group_kind in kinds]
    own_configs = {ref_of(obj).name for obj in files.base.list(CONFIG_MAP)}

    def is_context(config: InputObject) -> bool:
        if not compares:
            return True
        if not services or config.ref.name in own_configs:
            return False
        argument = _find_argument(config, paths)
        if all(_find_argument(service, paths) != argument for service in services):
            return True
        # It is passed together with the services, so it is the change if nothing else is.
        return not is_copy and any(item.obj != item.before for item in services)

    added = (item for item in files.inputs if not (item.before or item.ref.group_kind in sources))
    return [item.obj for item in added if not _is_config(item.obj) or is_context(item)]


def report(overlaid: Overlay, printer: Printer) -> None:
    """Name the borrowed ConfigMaps in the set-up line, since their effect is not reported."""
    if names := sorted(ref.name for ref, obj in overlaid.borrowed.items() if _is_config(obj)):
        printer.setup_line.add(f"the baseline borrows {', '.join(names)} from the input")


def _is_config(obj: Raw) -> bool:
    ref = ref_of(obj)
    return ref.group_kind == CONFIG_MAP and folder_filter.is_routing_config(ref.name)


def _find_argument(item: InputObject, paths: Sequence[str]) -> str:
    """Return the value of -f that an object was read from, or "" if it is not a path."""
    file = PurePath(os.path.abspath(item.origin.file))
    return next((path for path in paths if file.is_relative_to(os.path.abspath(path))), "")
