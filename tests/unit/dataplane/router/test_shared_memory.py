"""Workers share the last accepted graph, even if one dies while it writes."""

from ingressctl.dataplane.router.runtime import graph_loader
from ingressctl.dataplane.router.runtime.shared_memory import SharedState


def test_the_graph_that_any_process_took_last_is_kept() -> None:
    shared = SharedState(3)
    assert shared.load_latest_graph() == b""
    shared.save_graph(2, b"a longer one")
    assert shared.load_latest_graph() == b"a longer one"
    shared.save_graph(0, b"the next")
    assert shared.load_latest_graph() == b"the next"
    shared.save_graph(2, b"last")
    assert shared.load_latest_graph() == b"last"


def test_the_largest_file_fits_into_the_part_of_each() -> None:
    shared = SharedState(2)
    first, second = (bytes([char]) * graph_loader.MAX_GRAPH_BYTES for char in b"ab")
    shared.save_graph(0, first)
    shared.save_graph(1, second)
    assert shared.load_latest_graph() == second
    shared.save_graph(0, first)
    assert shared.load_latest_graph() == first


def test_one_that_was_not_written_to_its_end_is_left_out() -> None:
    shared = SharedState(2)
    shared.save_graph(0, b"whole")
    shared.save_graph(1, b"broken")
    memory = shared._graphs._memory
    at = memory.find(b"broken")
    memory[at : at + 1] = b"x"
    assert shared.load_latest_graph() == b"whole"
