"""The images in the node's registry, and their inputs."""

import re
import shutil
from pathlib import Path

import yaml

from e2e.bed import gateways, go_build, helm, programs, releases
from e2e.node import packages, registry
from e2e.node.images.builder import ensure_image
from e2e.pods.images import kserve_home
from ingressctl import __version__
from ingressctl.api.knative import deployment_config

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]

REPOSITORY = "registry.example.com/ingressctl"
PAUSE = "registry.k8s.io/pause:3"
MODEL = "registry.example.com/model:1"
PRIVATE_MODEL = f"{registry.PRIVATE_HOST}/model:1"

_SOURCES = (
    *("Containerfile", "requirements.lock", "pyproject.toml", "README.md", "LICENSE"),
    *("ingressctl", "templates", "crds", "docs", "examples"),
)
_PYTHON = "3.14"
"""The version in the Containerfile. Debian's 3.11 runs the models and the earlier releases."""

_DEBIAN_PACKAGES = (
    "python3,python3-venv,python3-pip,python-is-python3,ca-certificates,netbase,tzdata"
)


def ensure_all() -> None:
    """Build the images that are missing or outdated. Raises UnavailableError."""
    values = yaml.safe_load((helm.CHART / "values.yaml").read_text("utf-8"))
    _ensure_stand_ins(values)
    _ensure_kserve_image(values)
    _ensure_controller_image(ROOT, tag=__version__)
    ensure_release(releases.PREVIOUS)


def ensure_release(commit: str) -> None:
    """Build a released commit's image, with the commit as its tag. Raises UnavailableError."""
    _ensure_controller_image(releases.ensure_checkout(commit), tag=commit)


def _ensure_controller_image(checkout: Path, *, tag: str) -> None:
    names = (*_SOURCES, *(path.name for path in checkout.glob("NOTICE")))
    context = {name: checkout / name for name in names}
    ensure_image(f"{REPOSITORY}:{tag}", checkout / "Containerfile", context)


def _ensure_stand_ins(values: helm.Values) -> None:
    ensure_image(
        "docker.io/library/python:3.11-slim",
        HERE / "python.Containerfile",
        {"registry.crt": registry.ensure_certificate()},
        generate=_bootstrap_debian,
    )
    ensure_image(
        f"docker.io/library/python:{_PYTHON}-slim",
        HERE / "newest_python.Containerfile",
        {},
        generate=_install_python,
    )
    catatonit = packages.ensure_unpacked() / "usr/bin/catatonit"
    ensure_image(PAUSE, HERE / "pause.Containerfile", {"catatonit": catatonit})
    ensure_image(
        MODEL,
        HERE / "model.Containerfile",
        {"model.py": HERE / "model.py"},
        aliases=["ghcr.io/knative/helloworld-go:latest"],
    )
    envoy = Path(gateways.find_envoy())
    libraries = re.findall(r"/(lib\S+) \(", packages.run_tool("ldd", envoy))
    files = {"usr/local/bin/envoy": envoy, **{name: Path("/", name) for name in libraries}}
    ensure_image(values["gateway"]["image"], HERE / "envoy.Containerfile", files)
    queue = {"queue": go_build.ensure_built(programs.QUEUE_PROXY)}
    for name in (deployment_config.DEFAULT_IMAGE, deployment_config.FORMER_CHART_IMAGE):
        ensure_image(name, HERE / "queue.Containerfile", queue)


def _ensure_kserve_image(values: helm.Values) -> None:
    home = kserve_home.ensure_python().parents[1]
    (installed,) = home.glob("lib/*/site-packages")
    unused = shutil.ignore_patterns("tests", "pip", "azure", "boto*", "hf_xet")
    scripts = Path(kserve_home.__file__).parent
    context = {name: scripts / name for name in ("storage_initializer.py", "sklearn_server.py")}
    ensure_image(
        values["configuration"]["images"]["storageInitializer"],
        HERE / "kserve.Containerfile",
        {**context, "pyvenv.cfg": home / "pyvenv.cfg"},  # it changes with the requirements
        generate=lambda folder: shutil.copytree(installed, folder / "packages", ignore=unused),
        aliases=[values["runtimes"]["images"]["sklearn"]],
    )


def _install_python(context: Path) -> None:
    packages.run_tool(
        *("micromamba", "create", "-qy", "--always-copy", "-c", "conda-forge"),
        *("-p", context / "python", "--relocate-prefix", "/opt/python", f"python={_PYTHON}", "pip"),
    )


def _bootstrap_debian(context: Path) -> None:
    skipped = (f"--dpkgopt=path-exclude=/usr/share/{name}/*" for name in ("doc", "man", "locale"))
    packages.run_tool(
        *"unshare --mount --pid --fork --kill-child --mount-proc mmdebstrap".split(),
        *("--mode=root", "--variant=minbase", f"--include={_DEBIAN_PACKAGES}"),
        *("--dpkgopt=force-unsafe-io", *skipped, "bookworm", context / "debian.tar"),
    )
