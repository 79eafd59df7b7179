"""Find the tags that an update removes from a Knative Service, and keep those still in use."""

from collections.abc import Iterable

from ingressctl.api.formats.mappings import list_items
from ingressctl.api.refs import Raw, ref_of
from ingressctl.core import naming
from ingressctl.core.routing import knative_hosts
from ingressctl.core.snapshot import Reader


def find(desired: Raw, stored: Raw, reader: Reader) -> dict[str, Raw]:
    """Return the stored traffic targets whose tags are not desired, by their Services' names."""
    desired_tags = {target.get("tag") for target in list_items(desired.get("spec"), "traffic")}
    removed = {}
    for target in list_items(stored.get("spec"), "traffic"):
        tag = target.get("tag")
        if not tag or tag in desired_tags:
            continue
        try:
            name = knative_hosts.render_tagged_name(ref_of(stored).name, tag, reader=reader)
        except naming.InvalidNameError:  # Knative cannot serve this tag either
            continue
        removed[name] = target
    return removed


def keep(desired: Raw, targets: Iterable[Raw]) -> Raw:
    """Return the Knative Service with these targets at 0%, so that only their hosts reach them."""
    traffic = list_items(desired["spec"], "traffic")
    kept = [{**target, "percent": 0} for target in targets]
    if not (kept and traffic):
        return desired
    return {**desired, "spec": {**desired["spec"], "traffic": [*traffic, *kept]}}
