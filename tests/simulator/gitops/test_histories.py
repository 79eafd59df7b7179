"""What the gate passes is synced, and a revert is no slower than on KServe alone."""

import shutil

import pytest

from tests import tiers
from tests.simulator.gitops.history import EXCEPTIONS, History

pytestmark = pytest.mark.skipif(not shutil.which("helm"), reason="helm is not on the PATH")


@pytest.mark.parametrize("seed", tiers.sample(range(30)))
def test_a_fix_in_git_lands(seed, tmp_path):
    history = History(seed, tmp_path).run()
    assert history.exceptions.keys() <= EXCEPTIONS.keys()
    assert not history.faults
