"""`up --run` suggests a name for a target that matches no Service."""

from unittest.mock import Mock

import pytest

from ingressctl.core.model import Service
from ingressctl.core.snapshot import Snapshot
from ingressctl.proxy.local.command_backends import Command, CommandBackends


@pytest.mark.asyncio
@pytest.mark.parametrize(("target", "similar"), [("helo", "hello"), ("iris", "")])
async def test_misspelled_target(target, similar):
    backends = CommandBackends([Command.parse(f"{target}=true")], Mock(), Mock())
    await backends.serve([Service("demo", "hello")], Snapshot({}), "knative-serving")
    assert backends.list_unused() == [target]
    assert backends.suggest_name(target) == similar
