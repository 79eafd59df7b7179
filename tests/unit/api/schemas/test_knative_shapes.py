"""Knative's CRDs have open schemas, so the shapes must catch what a reconciler cannot read."""

import pytest

from ingressctl.api.schemas import shapes
from ingressctl.extensions.serving import resources


@pytest.mark.parametrize(
    ("resource", "path"),
    [
        (resources.DOMAIN_MAPPING, "spec.ref.name"),
        (resources.DOMAIN_CLAIM, "spec"),
        (resources.CERTIFICATE, "spec.dnsNames"),
        (resources.ENDPOINTS, "subsets"),
        (resources.KINGRESS, "status.privateLoadBalancer.ingress"),
        (resources.METRIC, "status.conditions"),
        (resources.POD_AUTOSCALER, "spec.scaleTargetRef"),
        (resources.REVISION, "spec.initContainers"),
        (resources.REVISION, "status.containerStatuses"),
        (resources.SERVERLESS_SERVICE, "spec.numActivators"),
    ],
)
def test_a_field_of_the_wrong_type_is_named(resource, path):
    fields = 0.5
    for key in reversed(path.split(".")):
        fields = {key: fields}
    version = resource.api_version(resource.versions[0])
    obj = {"apiVersion": version, "kind": resource.kind, "metadata": {"name": "a"}, **fields}
    assert shapes.find_type_error(obj).path == path
