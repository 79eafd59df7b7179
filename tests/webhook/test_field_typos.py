"""Where ingressctl's CRDs keep unknown fields, the webhook reports a typo."""

import pytest

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.core.settings import Settings
from tests.apiserver import replica
from tests.webhook.harness import running_webhooks, service

STRICT = {"fieldValidation": "Strict"}
MISSPELLED = apply_merge_patch(service(), {"spec": {"transfomer": {"minReplicas": 1}}})
EDITED = apply_merge_patch(MISSPELLED, {"spec": {"predictor": {"maxReplicas": 2}}})
NEWER = apply_merge_patch(service(), {"spec": {"quarantine": True}})


@pytest.mark.parametrize(
    ("setup", "obj", "old", "options", "outcome"),
    [
        ("ingressctl", MISSPELLED, None, STRICT, "denied"),
        ("ingressctl", MISSPELLED, service(), STRICT, "denied"),
        ("ingressctl", MISSPELLED, None, {}, "warned"),
        ("ingressctl", EDITED, MISSPELLED, STRICT, ""),
        ("ingressctl", NEWER, None, STRICT, ""),
        ("beside", MISSPELLED, None, STRICT, ""),
    ],
)
@pytest.mark.asyncio
async def test_only_a_strict_client_is_denied_a_new_typo(
    server, kubeconfig, setup, obj, old, options, outcome
):
    config = replica.build_config(settings=Settings().with_setup(setup))
    async with running_webhooks(kubeconfig, config) as webhooks:
        response = await webhooks.review("/validate", obj, old, options=options)
    assert response["allowed"] == (outcome != "denied")
    assert ("did you mean transformer?" in str(response)) == bool(outcome)
