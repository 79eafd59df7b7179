"""Secret values are masked in every output format, but changes to them are reported."""

from pathlib import Path

from tests.cli.cli_runner import run


def test_a_changed_secret_is_a_change_that_no_difference_causes(tmp_path: Path) -> None:
    """The values are masked, but the fact that they changed is shown."""
    secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: s, namespace: d}\ndata: {k: %s}\n"
    held = tmp_path / "held"
    held.mkdir()
    (held / "s.yaml").write_text(secret % "aHVudGVyMQ==")
    wanted = tmp_path / "s.yaml"
    wanted.write_text(secret % "aHVudGVyMg==")
    done = run("preview", "-f", wanted, "--against", held, "-q")
    assert done.code == 1
    assert "*** (before)" in done.out
    assert "differences from KServe" not in done.out
    assert "aHVud" not in done.out
