"""The case runner attributes each error to the object that reports it."""

from ingressctl.core.compat.differences import Compat
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from tests.cases import field_state, input_errors
from tests.unit.sources.kserve.inferencegraph.builders import config, graph, service


def test_the_errors_of_a_graph_are_its_own() -> None:
    """The service that the graph calls is not required to report an error."""
    broken = graph({"serviceName": "iris"}, {"nodeName": "nowhere"})
    snapshot = Snapshot.of([config(), service("iris"), broken])
    state = field_state.converge(
        "input", snapshot, Settings(compat=Compat.parse("kserve,+F74")), workloads=True
    )
    ((title, texts),) = input_errors.collect_errors(state).items()
    assert title == "InferenceGraph team-a/pipe"
    assert any("nowhere" in text for text in texts)
