"""Which Envoy `up` runs."""

import os

import pytest

from ingressctl.proxy.local import envoy


def create_script(directory):
    directory.mkdir()
    (directory / "envoy").write_text("#!/bin/sh\n")
    (directory / "envoy").chmod(0o755)
    return directory / "envoy"


@pytest.fixture(params=["no wheel", "wheel without a binary"])
def without_bundled_envoy(request, tmp_path, monkeypatch):
    monkeypatch.setattr(envoy, "DISTRIBUTION", "test-envoy")
    monkeypatch.setenv("PATH", str(tmp_path / "bin"))
    if request.param != "no wheel":
        create_script(tmp_path / "bin")
        info = tmp_path / "lib/test_envoy-1.36.3.dist-info"
        info.mkdir(parents=True)
        (info / "METADATA").write_text("Name: test-envoy\nVersion: 1.36.3\n")
        (info / "RECORD").write_text("../bin/envoy,,\n")
        monkeypatch.syspath_prepend(info.parent)


def test_the_wheel_is_preferred(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(create_script(tmp_path / "system").parent))
    assert envoy.find_binary().endswith("_bin/envoy")


def test_envoy_is_found_on_the_path(without_bundled_envoy, tmp_path, monkeypatch):
    program = create_script(tmp_path / "system")
    monkeypatch.setenv("PATH", f"{os.environ['PATH']}:{program.parent}")
    assert envoy.find_binary() == str(program)


def test_missing_binary_error_suggests_how_to_install_it(without_bundled_envoy):
    with pytest.raises(envoy.EnvoyError, match=r"pip install .* on the PATH"):
        envoy.find_binary()
