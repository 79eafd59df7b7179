"""Several processes may build the test cluster's programs at once, as they do in CI."""

import contextlib

from e2e.bed import go_build, preparation, programs, timing


def test_a_program_that_another_process_builds_meanwhile_is_not_timed(
    tmp_path, monkeypatch, capsys
):
    @contextlib.contextmanager
    def wait_for_the_other_process(name):
        path = go_build.get_binary_path(programs.ISTIOD)
        path.parent.mkdir()
        path.touch()
        yield

    monkeypatch.setenv("INGRESSCTL_E2E_CACHE", str(tmp_path))
    monkeypatch.setattr(go_build, "lock", wait_for_the_other_process)
    monkeypatch.setattr(go_build, "find_go", lambda: "go")
    monkeypatch.setattr(timing, "spans", [])

    preparation.build_programs([programs.ISTIOD])
    assert capsys.readouterr().out == "building pilot-discovery ...\n"
