"""Render a collected chart with Helm 3 or 4. Nothing is downloaded unless the user allows it."""

import os.path
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

from ingressctl.cli.inputs.repository import programs
from ingressctl.plan.repository import capabilities
from ingressctl.plan.repository.charts import Chart

SECONDS = 30
DOWNLOAD_SECONDS = 120
NOT_INSTALLED = "helm is not on the PATH"

_WRAPPER = """#!/bin/sh
if [ "$1" = version ]; then echo v3.0.0; else exec helm "$@"; fi
"""
"""Older releases of kustomize, also those inside kubectl, refuse Helm 4 but can work with it."""


class Rendered(NamedTuple):
    """The manifests of a chart, or why there are none."""

    output: bytes = b""
    error: str = ""


def render(
    chart: Chart, *, may_download: bool, variant: capabilities.Variant | None = None
) -> Rendered:
    """Run ``helm template`` with the assumed cluster or a variant of it, and return its output."""
    if chart.error:
        return Rendered(error=chart.error)
    if not (program := shutil.which("helm")):
        return Rendered(error=NOT_INSTALLED)
    downloads = chart.list_missing(may_download=may_download) != chart.remote
    # Helm runs in a temporary directory that has only the chart and its values.
    content = chart.stage(may_download=may_download)
    files = {f"chart/{name}": data for name, data in content.items()}
    value_files = {f"values-{index}.yaml": data for index, data in enumerate(chart.values)}
    api_versions = variant.api_versions if variant else capabilities.list_assumed_apis()
    arguments = (
        "--skip-tests",
        "--skip-schema-validation",  # a schema can refer to any URL or local file
        f"--namespace={chart.namespace or 'default'}",
        f"--api-versions={','.join(sorted(api_versions))}",
        *(f"--values={name}" for name in value_files),
        *chart.options,
        *(variant.options if variant else ()),
        *("--", chart.release, "./chart"),
    )
    return _render_copy(program, tuple((files | value_files).items()), arguments, downloads)


@contextmanager
def provide_wrapper() -> Iterator[str]:
    """Yield the path of a program that kustomize can run in place of Helm."""
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory, "helm-wrapper")
        path.write_text(_WRAPPER)
        path.chmod(0o700)
        yield str(path)


@lru_cache(maxsize=1024)
def _render_copy(
    program: str, files: tuple[tuple[str, bytes], ...], arguments: tuple[str, ...], downloads: bool
) -> Rendered:
    """Run Helm on a copy of the files. It is cached, because most charts are in both versions."""
    program = os.path.abspath(program)
    with tempfile.TemporaryDirectory() as copy:
        try:
            programs.write_files(copy, files)
            if downloads:
                command = [program, "dependency", "update", "./chart"]
                result = programs.run(command, seconds=DOWNLOAD_SECONDS, directory=copy)
                if result.has_failed:
                    return Rendered(error=_describe_failure(result.errors, copy))
            command = [program, "template", *arguments]
            result = programs.run(command, seconds=SECONDS, directory=copy)
        except programs.LimitError as error:
            return Rendered(error=f"helm {error}")
        except (OSError, ValueError) as error:
            return Rendered(error=f"helm cannot be started: {error}".replace(copy, ""))
    if result.has_failed:
        return Rendered(error=_describe_failure(result.errors, copy))
    return Rendered(result.output)


def _describe_failure(errors: str, copy: str) -> str:
    """Return Helm's error as one line, without its warnings and its advice to use --debug."""
    if "unknown flag: --skip-schema-validation" in errors:
        return "helm is older than 3.16"
    text = errors.partition("Error: ")[2] or errors.partition("\n")[0]
    text = " ".join(text.partition("\n\nUse --debug")[0].replace(copy, "").split())
    return f"helm failed: {text[:300]}"
