"""The plural or singular of a known field is a typo, and not a field of a newer release."""

import pytest

from ingressctl.api.schemas import kserve_fields, unknown_fields


@pytest.mark.parametrize(
    ("written", "meant"),
    [("canaries", "canary"), ("policy", "policies"), ("oses", "os"), ("ip", "ips")],
)
def test_the_other_number_of_a_field_is_suggested(written, meant):
    (field,) = unknown_fields.find({written: 1}, unknown_fields.build_tree(meant))
    assert field.known == meant


@pytest.mark.parametrize(("written", "is_newer"), [("canaries", False), ("warmPools", True)])
def test_the_plural_of_a_field_at_another_level_is_not_newer(written, is_newer):
    tree = kserve_fields.get_tree("InferenceService")
    (field,) = unknown_fields.find({"spec": {"predictor": {written: []}}}, tree)
    assert unknown_fields.may_be_newer(field, tree) == is_newer
