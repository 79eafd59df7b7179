"""Map image names to local programs by pattern, trying custom patterns first.

As with real images, a container's `command` replaces the program and its `args` are appended. An
image named `ko://PACKAGE` is the test cluster's Go program of that package. An image that matches
no pattern fails to pull.
"""

import asyncio
import fnmatch
import functools
import itertools
import json
import os
import shlex
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from e2e.bed import gateways, go_build, prerequisites, programs
from e2e.pods.images import kserve_home
from e2e.pods.network import commands

PATH = commands.PATH
ROOT = Path(__file__).parents[3]

_AS_PROXY_GROUP = ("setpriv", "--regid=1337", "--clear-groups")
"""Istio's iptables rules exempt this group, and the kubelet ignores runAsGroup."""


class ImagePullError(Exception):
    """No program is available for an image."""


@dataclass(frozen=True, slots=True)
class Program:
    """A command line and the environment variables it needs."""

    argv: tuple[str, ...]
    env: Mapping[str, str] = field(default_factory=dict)


def _build_module_program(name: str) -> Program:
    return Program((sys.executable, "-m", name), {"PYTHONPATH": str(ROOT)})


def build_ingressctl_command(checkout: Path) -> list[str]:
    """Return the image of a checkout. A graph's router runs the console script by name."""
    path = os.pathsep.join([str(Path(sys.executable).parent), PATH])
    return [f"PYTHONPATH={checkout}", f"PATH={path}", sys.executable, "-P", "-m", "ingressctl"]


def _parse_program(words: Sequence[str]) -> Program:
    """Read leading ``NAME=value`` words as variables, which a container's `command` gets too."""
    assignments = list(itertools.takewhile(lambda word: "=" in word, words))
    variables = dict(word.split("=", 1) for word in assignments)
    return Program(tuple(words[len(assignments) :]), variables)


def _build_ingressctl_program() -> Program:
    return _parse_program(build_ingressctl_command(ROOT))


def _build_binary_program(path: str | Path) -> Program:
    """Put the binary on the PATH too, since commands and hooks may call it by name."""
    return Program((str(path),), {"PATH": os.pathsep.join([str(Path(path).parent), PATH])})


def _build_go_program(program: programs.Program) -> Program:
    return _build_binary_program(go_build.ensure_built(program))


def _build_istio_program(program: programs.Program, *wrapper: str) -> Program:
    """Istio's paths are relative to the root. With a platform set, it probes no cloud."""
    binary = _build_go_program(program)
    argv = ("env", "--chdir=/", *wrapper, *binary.argv)
    return Program(argv, {**binary.env, "CLOUD_PLATFORM": "none"})


def _build_kserve_program() -> Program:
    model = Path(__file__).with_name("kserve_model.py")
    return Program((str(kserve_home.ensure_python()), str(model)))


# Patterns match the image or its last path segment without the tag. A factory may take minutes.
_BUILT_IN: tuple[tuple[str, Callable[[], Program]], ...] = (
    *((item.image, functools.partial(_build_go_program, item)) for item in programs.ALL),
    *((item.name, functools.partial(_build_go_program, item)) for item in programs.API_TEST_IMAGES),
    ("*/knative.dev/serving/cmd/queue:*", lambda: _build_go_program(programs.QUEUE_PROXY)),
    ("envoy-gateway", lambda: _build_go_program(programs.ENVOY_GATEWAY)),
    ("envoy", lambda: _build_binary_program(gateways.find_envoy())),
    ("pilot", lambda: _build_istio_program(programs.ISTIOD)),
    ("proxyv2", lambda: _build_istio_program(programs.ISTIO_AGENT, *_AS_PROXY_GROUP)),
    ("ingressctl", _build_ingressctl_program),
    ("echo", lambda: _build_module_program("e2e.pods.images.echo")),
    ("relay", lambda: _build_module_program("e2e.pods.images.relay")),
    ("istio-counters", lambda: _build_module_program("e2e.pods.images.istio_counters")),
    ("stub", lambda: _build_module_program("e2e.pods.images.stub")),
    ("kserve", _build_kserve_program),
    ("python", lambda: _build_binary_program(sys.executable)),
    ("shell", lambda: Program(("/bin/sh",))),
    ("storage-initializer", lambda: Program(("/bin/true",))),
    # KServe's runtime images all map to the stub, which reports the pod that was reached.
    ("*server", lambda: _build_module_program("e2e.pods.images.stub")),
)


class ImageTable:
    """The built-in programs, plus those that a test adds by pattern."""

    def __init__(self, added: Mapping[str, Sequence[str]] | None = None) -> None:
        self._added = {pattern: _parse_program(argv) for pattern, argv in (added or {}).items()}

    async def find(self, image: str) -> Program:
        """Return the program for an image. Raises ImagePullError."""
        for pattern, program in self._added.items():
            if _is_match(image, pattern):
                return program
        for pattern, make in _BUILT_IN:
            if _is_match(image, pattern):
                try:
                    return await asyncio.to_thread(make)
                except prerequisites.UnavailableError as error:
                    raise ImagePullError(str(error)) from None
        raise ImagePullError(f"no program is registered for the image {image}")


def read(path: Path) -> dict[str, list[str]]:
    """Read a JSON map of patterns to commands, each a list or a shell-style string."""
    entries = json.loads(path.read_text())
    return {
        key: shlex.split(argv) if isinstance(argv, str) else argv for key, argv in entries.items()
    }


def _is_match(image: str, pattern: str) -> bool:
    base_name = image.partition("@")[0].rsplit("/", 1)[-1].partition(":")[0]
    return any(fnmatch.fnmatchcase(name, pattern) for name in (image, base_name))
