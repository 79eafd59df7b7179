"""Find what a canary at 0% still lacks before its tag reaches its current model.

A canary that has failed is not awaited, so that a wait after `canary abort` ends.
"""

import re
from collections.abc import Iterator

from ingressctl.api import service_hosts
from ingressctl.api.kserve.inferenceservices import is_tag_routing_requested
from ingressctl.api.refs import Ref, annotations_of
from ingressctl.core.kinds import DEPLOYMENT
from ingressctl.plan.describe import rollout_state, update_failures
from ingressctl.plan.describe.inspector import Description
from ingressctl.plan.describe.traffic_splits import Share


def list_pending(description: Description) -> Iterator[str]:
    """Yield the reasons to keep waiting for a service's Standard-mode canaries at 0%."""
    if not is_tag_routing_requested(annotations_of(description.obj)):
        return
    for split in description.splits:
        for share in split.shares:
            is_idle = share.role == "canary" and share.desired == 0
            if is_idle and (reason := _find_reason(share, description)):
                yield reason


def _find_reason(share: Share, description: Description) -> str:
    ref = Ref(*DEPLOYMENT, description.ref.namespace, share.backend)
    node = next((child for child in description.node.children if child.ref == ref), None)
    if node is None:
        # A canary that cannot be built has no desired Service, and never gets a Deployment.
        desired = description.step.outcome.children if description.step else ()
        is_expected = any(child.ref.name == ref.name for child in desired)
        return f"{ref} does not exist yet" if is_expected else ""
    if share.state.status == "False" or update_failures.has_failing_pods(node):
        return ""
    if rollout_state.is_updating(node):
        return f"{ref} is still replacing its pods"
    if share.state.is_unready:
        return f"{share.variant} has no ready pod yet"
    if not _is_tag_routed(share, description):
        return f"no accepted route has the tag {share.variant} yet"
    return ""


def _is_tag_routed(share: Share, description: Description) -> bool:
    """Return whether each public host of the canary's tag has a rule that leads only to it.

    For a transformer that forwards the tag, the host must have a rule that lets the tag pass.
    """
    accepted = [
        row for row in description.rows if row.weight == 1 and row.ready not in ("False", "Unknown")
    ]
    routed = {
        row.host
        for row in accepted
        if service_hosts.get_name(row.backend.partition(":")[0]) == share.backend
    }
    matches = {
        (row.host, match) for row in accepted for match in re.split("[,+]", row.rule.lower())
    }
    return all(
        (tag.host, f"{tag.header.lower()}={tag.tag}") in matches
        if tag.passes_transformer
        else tag.host in routed
        for tag in description.tags
        if tag.tag == share.variant and not tag.is_local
    )
