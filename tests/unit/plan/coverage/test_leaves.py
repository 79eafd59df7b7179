"""An object is flattened into the fields that can have an effect."""

import pytest

from ingressctl.plan.coverage import leaves


@pytest.mark.parametrize(
    ("obj", "paths"),
    [
        ({"metadata": {"labels": {}, "annotations": {}}, "spec": {}}, []),
        ({"metadata": {}, "spec": {"router": {}}}, [("spec", "router")]),
    ],
)
def test_an_empty_mapping_counts_only_inside_a_spec(obj, paths):
    assert [leaf.path for leaf in leaves.list_leaves(obj)] == paths
