"""Make an edit that the webhook refuses, to test what follows from it."""

from ingressctl.api.annotations.keys import ALLOW_EDIT
from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.sources.kserve.inferenceservice import edit_identity


def allow_edit(obj, old):
    """Return the edited service with the annotation that allows the edit."""
    annotations = {ALLOW_EDIT: edit_identity.identify_edit(obj, old)}
    return apply_merge_patch(obj, {"metadata": {"annotations": annotations}})
