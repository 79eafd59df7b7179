from ingressctl.sources.knative.common.condition_set import ConditionSet


def get_ready(conditions):
    return conditions.status("Ready"), conditions.get("Ready").get("reason", "")


def test_ready_takes_the_reason_of_the_condition_just_set():
    conditions = ConditionSet(("A", "B"), ())
    for status in ("Unknown", "False"):
        for kind in ("A", "B", "A"):
            conditions.set(kind, status, kind)
            assert get_ready(conditions) == (status, kind)


def test_false_outranks_unknown_until_it_recovers():
    conditions = ConditionSet(("A", "B"), ())
    conditions.set("A", "False", "Broken")
    conditions.set("B", "Unknown", "Waiting")
    assert get_ready(conditions) == ("False", "Broken")
    conditions.set("A", "True")
    assert get_ready(conditions) == ("Unknown", "Waiting")
    conditions.set("B", "True", "Skipped")
    assert get_ready(conditions) == ("True", "")


def test_a_change_in_this_reconcile_is_newer_than_stored_conditions():
    stored = [
        {"type": kind, "status": "Unknown", "reason": kind, "lastTransitionTime": f"{year}-01-01"}
        for kind, year in (("A", 2020), ("B", 2021))
    ]
    conditions = ConditionSet(("A", "B", "C"), stored)
    conditions.set("C", "True")
    assert get_ready(conditions) == ("Unknown", "B")
    conditions.set("A", "Unknown", "Changed")
    conditions.set("C", "True")
    assert get_ready(conditions) == ("Unknown", "Changed")


def test_other_conditions_are_informational():
    conditions = ConditionSet(("A",), [{"type": "Ready", "status": "True"}])
    conditions.set("Active", "False", "NoTraffic")
    assert conditions.is_true("A")
    assert conditions.get("Active")["severity"] == "Info"
    assert get_ready(conditions) == ("True", "")


def test_copy_drops_the_reason_of_a_true_condition_and_ignores_a_missing_one():
    conditions = ConditionSet(("A",), ())
    conditions.copy("A", {"status": "False", "reason": "Quota", "message": "100% used"})
    conditions.copy("A", {})
    assert conditions.get("Ready")["message"] == "100% used"
    conditions.copy("A", {"status": "True", "reason": "Fine"})
    assert conditions.get("A") == {"type": "A", "status": "True"}
