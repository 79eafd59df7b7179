"""Check that every dependency has a wheel: `python -m tools.platforms`.

Needs a package index. pip evaluates markers for the host even with --platform, so the markers
of the project's own requirements are evaluated here.
"""

import subprocess
import sys
import tempfile
import tomllib
from pathlib import Path

from packaging.requirements import Requirement

PROJECT = tomllib.loads((Path(__file__).parents[1] / "pyproject.toml").read_text())["project"]


def describe_linux(machine, glibc):
    """Return the markers and wheel tags of a Linux platform."""
    tags = [f"manylinux_2_{minor}" for minor in range(glibc, 16, -1)] + ["manylinux2014"]
    markers = {"sys_platform": "linux", "platform_machine": machine}
    return markers, [f"{tag}_{machine}" for tag in tags]


def describe_macos(machine, release):
    """Return the markers and wheel tags of a macOS release."""
    version = f"Darwin Kernel Version {release + 9}.1.0"
    markers = {"sys_platform": "darwin", "platform_machine": machine, "platform_version": version}
    return markers, [f"macosx_{release}_0_{machine}"]


PLATFORMS = {
    **{
        f"{name}-{machine}": describe_linux(machine, glibc)
        for name, glibc in (("rhel8", 28), ("debian11", 31))
        for machine in ("x86_64", "aarch64")
    },
    "macos13-x86_64": describe_macos("x86_64", 13),
    "macos13-arm64": describe_macos("arm64", 13),
    "macos14-arm64": describe_macos("arm64", 14),
    "macos15-arm64": describe_macos("arm64", 15),
}


def select_requirements(platform):
    """Return the version specifiers of a plain install, by package."""
    selected = {}
    for item in map(Requirement, PROJECT["dependencies"]):
        if item.marker is None or item.marker.evaluate(PLATFORMS[platform][0]):
            selected[item.name] = item.specifier & selected.get(item.name, "")
    return selected


def download(platform, flag):
    """Return the names of the files that pip selects, or nothing if it fails."""
    with tempfile.TemporaryDirectory() as directory:
        command = [sys.executable, "-m", "pip", "download", "-q", flag]
        command += [f"--platform={tag}" for tag in PLATFORMS[platform][1]]
        command += [f"{name}{versions}" for name, versions in select_requirements(platform).items()]
        failed = subprocess.run([*command, "-d", directory], check=False).returncode
        return [] if failed else sorted(path.name for path in Path(directory).iterdir())


def download_wheels(platform):
    """Return the wheels of an install, or nothing if pip would compile a package.

    A user's pip prefers a newer source archive to an older wheel, which `--only-binary` hides.
    """
    newest = download(platform, "--no-deps")
    has_only_wheels = newest and all(name.endswith(".whl") for name in newest)
    return download(platform, "--only-binary=:all:") if has_only_wheels else []


def main():
    """Check the platforms named as arguments, or all, and return the exit status."""
    failed = False
    for platform in sys.argv[1:] or PLATFORMS:
        wheels = download_wheels(platform)
        failed |= not wheels
        envoy = [name for name in wheels if name.startswith("envoy")]
        print(platform, f"{len(wheels)} wheels" if wheels else "FAILED", *envoy, flush=True)
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
