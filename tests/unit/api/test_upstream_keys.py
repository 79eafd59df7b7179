"""A misspelled key of KServe or Knative gets a hint, and a real one does not."""

import pytest

from ingressctl.api.annotations import upstream_keys
from ingressctl.api.knative import keys


@pytest.mark.parametrize(
    ("written", "meant"),
    [
        ("serving.kserve.io/deployment-mode", "serving.kserve.io/deploymentMode"),
        ("serving.kserve.io/deploymentmode", "serving.kserve.io/deploymentMode"),
        ("serving.kserv.io/stop", "serving.kserve.io/stop"),
        ("serving.kserve.io/sotp", "serving.kserve.io/stop"),
        ("kserve.io/enable-tag-routing", "serving.kserve.io/enable-tag-routing"),
        ("autoscaling.knative.dev/minscale", "autoscaling.knative.dev/min-scale"),
        ("autoscaling.knative.dev/max-scal", "autoscaling.knative.dev/max-scale"),
        ("serving.knative.dev/min-scale", "autoscaling.knative.dev/min-scale"),
    ],
)
def test_a_near_miss_gets_a_hint(written, meant):
    assert upstream_keys.find_meant(written) == meant


def test_real_keys_get_no_hint():
    unread = (
        "internal.serving.kserve.io/storage-initializer-sourceuri kserve.io/component "
        "serving.kserve.io/s3-cabundle serving.kserve.io/secretKey serving.kserve.io/kind "
        "serving.knative.openshift.io/enablePassthrough networking.knative.dev/certificate-type "
        "prometheus.io/port eventing.knative.dev/broker.class autoscaling.keda.sh/paused"
    ).split()
    written = [value for value in vars(keys).values() if isinstance(value, str)]
    assert not list(filter(upstream_keys.find_meant, (*upstream_keys.KEYS, *unread, *written)))
