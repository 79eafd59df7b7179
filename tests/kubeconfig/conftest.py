import pytest

from tests.kubeconfig.sandbox import open_sandbox


@pytest.fixture
def sandbox(tmp_path, monkeypatch):
    with open_sandbox(tmp_path, monkeypatch) as opened:
        yield opened
