"""InferenceGraphs for the soak tests of the router."""

from typing import Any

ALLOWED: dict[str, set[int]] = {
    "soft": {200},
    "hard": {503},
    "hangs": {504},
    "broken": {200, 502},
    "again": {200},
    "gone": {200, 502},
    "nothing": {404},
}


def graph(ports: dict[str, int]) -> dict[str, Any]:
    """A graph with one node for each kind of failure, which the request selects."""

    def step(name: str, **more: Any) -> dict[str, Any]:
        return {"name": name, "serviceUrl": f"http://127.0.0.1:{ports[name]}/", **more}

    hangs = step("hangs", timeout="100ms")
    nodes = {
        "soft": ("Ensemble", [step("well"), step("slow"), step("sick"), hangs, step("broken")]),
        "hard": ("Ensemble", [step("sick", dependency="Hard"), step("slow"), step("hangs")]),
        "hangs": ("Sequence", [step("well"), {**hangs, "dependency": "Hard"}]),
        "broken": ("Sequence", [step("broken", dependency="Hard")]),
        "again": (
            "Sequence",
            [
                step("broken", fallback={"serviceUrl": f"http://127.0.0.1:{ports['well']}/"}),
                step("leaves", data="$response", retries={"attempts": 2}),
            ],
        ),
        "gone": ("Sequence", [step("comes_and_goes", dependency="Hard")]),
    }
    choice = [
        {"name": name, "nodeName": name, "condition": f'[@this].#(kind=="{name}")'}
        for name in nodes
    ]
    return {
        "nodes": {
            "root": {"routerType": "Switch", "steps": choice},
            **{name: {"routerType": kind, "steps": found} for name, (kind, found) in nodes.items()},
        }
    }
