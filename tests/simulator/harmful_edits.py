"""Services, and the edits of them that are known to do harm."""

from tests.simulator.admitted_edits import (
    build_canary,
    build_model,
    build_service,
)
from tests.simulator.comparisons import COMPARE, WRONG

SLOW = {"steps": [{"weight": 10, "pause": "1h"}, {"weight": 100}]}
CHECKED = {"steps": [{"weight": 10, "pause": "10s"}, {"weight": 100}], "compare": COMPARE}
BAD = f"v2{WRONG}"
TRANSFORMER = {"containers": [{"name": "kserve-container", "image": "example/transformer:1"}]}
V1, V2 = build_model("v1"), build_model("v2")
BLUE, GREEN = build_model("v1", name="blue"), build_model("v2", name="green")
AT_8080 = build_model("v1", ("http", 8080))
BY_NAME = build_canary("v2", 100, name="green")
HARMS = {
    "a model in place under a plan": (
        False,
        build_service(V1, SLOW),
        build_service(V2, SLOW),
        "IC7210",
    ),
    "the same beside KServe": (True, build_service(V1, SLOW), build_service(V2, SLOW), "IC7210"),
    "a model in place of the plan": (False, build_service(V1, SLOW), build_service(V2), "IC7210"),
    "a model with a new plan": (False, build_service(V1), build_service(V2, SLOW), "IC7210"),
    "a Knative-mode model in place of the plan": (
        False,
        build_service(V1, SLOW, "Knative"),
        build_service(V2, None, "Knative"),
        "IC7210",
    ),
    "a rename": (True, build_service(BLUE), build_service(GREEN), "IC7401"),
    "a first name": (True, build_service(V1), build_service(GREEN), "IC7401"),
    "a promotion by name behind a transformer": (
        True,
        build_service(BLUE, canary=BY_NAME, transformer=TRANSFORMER),
        build_service(GREEN, transformer=TRANSFORMER),
        "IC7404",
    ),
    "a port's number and name": (
        False,
        build_service(AT_8080),
        build_service(build_model("v1", ("web", 9000))),
        "IC7292",
    ),
    "a port beside KServe": (
        True,
        build_service(AT_8080),
        build_service(build_model("v1", ("http", 9000))),
        "IC7292",
    ),
    "the port of a canary that has traffic": (
        True,
        build_service(V1, canary=build_canary("v2", 20)),
        build_service(V1, canary=build_canary("v2", 20, ("http", 9000))),
        "IC7292",
    ),
}
