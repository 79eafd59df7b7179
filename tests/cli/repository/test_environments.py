"""Overlays that define the same service are separate environments."""

import json
import shutil

import pytest

from tests.cli.cli_runner import run
from tests.cli.repository.files import ALL, commit, domain, flux, ksvc, list_hosts, write


def write_environment(name, host):
    write(
        {
            "apps/base/oak.yaml": ksvc(namespace="lab"),
            "apps/base/kustomization.yaml": {"resources": ["oak.yaml"]},
            f"apps/{name}/kustomization.yaml": {"resources": ["../base"]},
            f"infrastructure/{name}/domain.yaml": domain(host),
        }
    )


@pytest.fixture
def environments(repository):
    write_environment("dev", "dev.test")
    write_environment("prod", "prod.test")
    write({"tools/dev/elm.yaml": ksvc("elm", "lab"), "shared/fir.yaml": ksvc("fir", "lab")})
    commit()


@pytest.mark.parametrize("command", ["check", "preview"])
def test_a_notice_about_a_kind_is_printed_for_one_environment(environments, command):
    for name in ("dev", "prod"):
        objects = [
            {"apiVersion": "example.org/v1", "kind": kind, "metadata": {"name": name}}
            for kind in ("Widget", "RetryPolicy", f"{name.title()}Policy")
        ]
        write({f"infrastructure/{name}/other.yaml": tuple(objects)})
    printed = run(command, *ALL, "--show-all").err
    for text in ("kind Widget", "kind RetryPolicy", "kind DevPolicy", "kind ProdPolicy"):
        assert printed.count(text) == 1, printed


def test_commands_use_production_unless_told_otherwise(environments):
    assert list_hosts() == {"oak.lab.prod.test", "fir.lab.prod.test"}
    assert list_hosts(*ALL, "--environment", "dev") == {
        f"{name}.lab.dev.test" for name in ("oak", "elm", "fir")
    }
    assert "pass --environment for dev" in run("render", *ALL).err
    assert run("render", *ALL, "--environment", "qa").code == 2


@pytest.mark.slow
def test_check_and_preview_cover_every_environment(environments):
    flags = (*ALL, "--against", "git:HEAD", "--fail-on", "warning")
    assert run("check", *flags).code == 0
    write_environment("dev", "new.test")
    done = run("check", *flags, "-o", "json")
    lost = [item for item in json.loads(done.out)["introduced"] if item["code"] == "IC3501"]
    assert (done.code, {item["environment"] for item in lost}) == (1, {"dev"})
    production, _, development = run("preview", *flags, "-o", "github").out.partition("` dev `")
    assert ("new.test" in production, "new.test" in development) == (False, True)


@pytest.mark.slow
def test_a_deleted_environment_loses_its_urls(environments):
    for folder in ("apps/dev", "infrastructure/dev"):
        shutil.rmtree(folder)
    production, _, development = run(
        "check", *ALL, "--against", "git:HEAD", "--prune"
    ).out.partition("Environment dev")
    assert ("IC3501" in production, "IC3501" in development) == (False, True)


def test_clusters_that_deploy_one_path_with_other_variables_are_environments():
    write({"app/app.yaml": (ksvc(namespace="lab"), domain("${ZONE}"))})
    for name in ("eu/a", "eu/b", "us/a"):
        variables = {"substitute": {"ZONE": f"{name.replace('/', '.')}.test"}}
        write({f"clusters/{name}/app.yaml": flux("app", "./app", postBuild=variables)})
    assert list_hosts(*ALL, "--environment", "eu/b") == {"oak.lab.eu.b.test"}
    assert run("check", *ALL).out.count("Environment ") == 3


def test_a_copy_in_another_teams_folder_is_still_a_duplicate():
    write({"team-a/oak.yaml": ksvc(), "team-b/oak.yaml": ksvc(traffic=[])})
    assert "IC1502" in run("check", *ALL).out
