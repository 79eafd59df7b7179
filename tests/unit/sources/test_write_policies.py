"""Each source's write policy, and the policy that the pipeline applies."""

from datetime import UTC, datetime

import pytest

from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.core.source.write_policy import MANAGED, ROUTED, TRANSLATED, Translator
from ingressctl.reconcile import pipeline
from ingressctl.sources import registry

KINGRESS = ("networking.internal.knative.dev", "Ingress")
WITH_SERVING = Settings(write=frozenset({"routes", "serving"}))


@pytest.mark.parametrize(
    ("kind", "beside_knative", "with_serving"),
    [
        (("serving.kserve.io", "InferenceService"), ROUTED, ROUTED),
        (KINGRESS, TRANSLATED, TRANSLATED),
        (("serving.knative.dev", "Service"), ROUTED, MANAGED),
        (("networking.internal.knative.dev", "ServerlessService"), TRANSLATED, MANAGED),
    ],
)
def test_the_policy_depends_on_the_managed_parts(kind, beside_knative, with_serving):
    assert registry.get_write_policy(kind, Settings()) == beside_knative
    assert registry.get_write_policy(kind, WITH_SERVING) == with_serving


def test_every_serving_kind_is_managed_when_serving_is_replaced():
    policies = {registry.get_write_policy(kind, WITH_SERVING) for kind in registry.SERVING_KINDS}
    assert policies == {MANAGED}


def test_a_crashed_reconcile_does_not_count_as_translated():
    obj = {
        "apiVersion": f"{KINGRESS[0]}/v1alpha1",
        "kind": "Ingress",
        "metadata": {"namespace": "team", "name": "model"},
    }
    result = pipeline.reconcile_one(
        obj, pipeline.reconcile_after_crash, Snapshot.of([obj]), Settings(), now=datetime.now(UTC)
    )
    assert result.policy.translator is Translator.PROVIDER
    assert result.outcome.keep.everything
