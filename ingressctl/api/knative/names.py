"""Knative's rules for the names and metadata of child objects, and the short forms of hosts."""

import hashlib
import re
from collections.abc import Iterable

from ingressctl.api.dns import LABEL_LIMIT
from ingressctl.api.formats.mappings import get_list, get_text
from ingressctl.api.refs import Raw, ref_of

CONTOUR_PROBE_DOMAIN = "net-contour.invalid"

_PREFIX_LENGTH = LABEL_LIMIT - 32
"""The characters of a name that remain beside an MD5 digest."""
_GENERATION = re.compile(r"-([0-9]{1,19})$")


def build_child_name(parent: str, suffix: str) -> str:
    """Return ``parent + suffix``, shortened with a digest if it exceeds 63 characters."""
    if len(parent) + len(suffix) <= LABEL_LIMIT:
        return parent + suffix
    if len(suffix) < _PREFIX_LENGTH:
        return parent[: _PREFIX_LENGTH - len(suffix)] + _digest(parent) + suffix
    name = parent[:_PREFIX_LENGTH] + _digest(parent + suffix) + suffix
    return re.sub(r"[^a-zA-Z0-9]+$", "", name[:LABEL_LIMIT])


def build_revision_name(configuration: str, generation: int = 1) -> str:
    """Return the name that Knative generates for a revision, such as ``NAME-00001``."""
    return build_child_name(configuration, f"-{generation:05d}")


def build_deployment_name(revision: str) -> str:
    """Return the name of the Deployment that runs a revision."""
    return build_child_name(revision, "-deployment")


def find_last_generation(configuration: str, revisions: Iterable[str]) -> int:
    """Return the highest generation among a Configuration's generated revision names, or 0."""
    found = ((name, _GENERATION.search(name)) for name in revisions)
    return max(
        (
            int(number[1])
            for name, number in found
            if number and name == build_child_name(configuration, number[0])
        ),
        default=0,
    )


def expand_hosts(hosts: Iterable[str], cluster_domain: str) -> tuple[str, ...]:
    """Return the hosts and the short forms of the cluster-local ones, sorted."""
    suffixes = ("", f".{cluster_domain}", f".svc.{cluster_domain}")
    forms = {host.removesuffix(suffix) for host in hosts for suffix in suffixes}
    return tuple(sorted(filter(_has_valid_top_level_domain, forms)))


def _has_valid_top_level_domain(host: str) -> bool:
    label = host.rpartition(".")[2]
    return len(label) <= LABEL_LIMIT and any(char == "-" or char > "9" for char in label)


def _digest(text: str) -> str:
    return hashlib.md5(text.encode(), usedforsecurity=False).hexdigest()


def build_endpoint_probe_name(ingress: str) -> str:
    """Return the name of the child KIngress that loads a KIngress's backends into Contour."""
    return build_child_name(f"{ingress}--", "ep")


def predict_latest_revision(service: Raw) -> str:
    """Return the template's name, else ``NAME-00001`` or the revision after the pinned ones.

    A canary splits traffic between the latest and a pinned revision, so the two must differ.
    """
    if name := get_text(service, "spec", "template", "metadata", "name"):
        return name
    own_name = ref_of(service).name
    pinned = (get_text(entry, "revisionName") for entry in get_list(service.get("spec"), "traffic"))
    return build_revision_name(own_name, find_last_generation(own_name, pinned) + 1)
