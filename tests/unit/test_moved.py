"""Released module paths and names keep working.

Each test runs in its own interpreter, because using an old name patches the current classes.
"""

import subprocess
import sys
import textwrap


def run_python(source, *flags):
    command = [sys.executable, *flags, "-c", textwrap.dedent(source)]
    return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)


def test_every_entry_resolves():
    result = run_python(
        """
        import importlib, inspect
        from ingressctl._moved import MOVED

        for name, (_, renames) in MOVED.items():
            module = importlib.import_module(f"ingressctl.{name}")
            for old, new in renames.items():
                path, _, keyword = old.partition("(")
                value = module
                for part in path.split("."):
                    value = getattr(value, part)
                assert not keyword or new in inspect.signature(value).parameters, (name, old)
    """,
        "-Wignore",
    )
    assert result.returncode == 0, result.stderr


def test_old_names_members_and_keywords_work_with_a_warning():
    result = run_python("""
        from ingressctl.cluster.client.connection import KubeOptions
        from ingressctl.cluster.connection import Choice
        from ingressctl.cli.output import Paint
        from ingressctl.core.differences import known

        assert Choice is KubeOptions
        assert Choice(as_user="a").headers() == {"Impersonate-User": "a"}
        assert Paint(on=True).enabled and Paint(enabled=True).on
        assert known("Q7")
    """)
    assert result.returncode == 0, result.stderr
    assert "DeprecationWarning: ingressctl.cluster.connection is deprecated" in result.stderr
    assert "use ingressctl.core.differences.is_known" in result.stderr


def test_current_modules_import_without_a_warning():
    result = run_python(
        """
        import importlib, pkgutil, ingressctl

        for module in pkgutil.walk_packages(ingressctl.__path__, "ingressctl."):
            if not module.name.endswith("__main__"):
                importlib.import_module(module.name)
        from ingressctl.plan.explain import explain
    """,
        "-Werror",
    )
    assert result.returncode == 0, result.stderr
