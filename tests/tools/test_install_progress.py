"""`make venv` shows a line per package, and fails when pip does."""

import sys

from tools import install_progress


def test_packages_are_counted_and_the_exit_code_is_kept(tmp_path, capsys):
    lock = tmp_path / "requirements.lock"
    lock.write_text("a==1 \\\n    --hash=sha256:0\nb==2\n")
    log = (
        "Requirement already satisfied: a==1 in .venv\nCollecting b==2 (from -r x)\n  Downloading b"
    )
    pip = (sys.executable, "-c", f"print({log!r}); raise SystemExit(3)", str(lock))
    assert install_progress.main(pip) == 3
    assert capsys.readouterr().out == "      2/2 b==2\n"
