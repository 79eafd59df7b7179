"""The CRDs in crds/knative/ are interchangeable with Knative's, and never replace them."""

import functools
import json

import pytest

from e2e import terminal
from e2e.addons import knative
from e2e.bed import crds

PARTS = ()
OURS = {crd["metadata"]["name"]: crd["spec"] for crd in crds.load_project_crds("knative/*.yaml")}
IS_OPEN = "x-kubernetes-preserve-unknown-fields"
SHARED_KEYS = ("type", "default", "x-kubernetes-list-map-keys")


@pytest.fixture(scope="module")
def theirs(bed):
    """Install Knative's CRDs as its documentation does, with a client-side apply."""
    items = [obj for obj in knative.load_api() if obj["kind"] == "CustomResourceDefinition"]
    listed = json.dumps({"apiVersion": "v1", "kind": "List", "items": items})
    bed.kubectl("apply", "--validate=false", "-f", "-", stdin=listed)
    return {item["metadata"]["name"]: item["spec"] for item in items}


def summarize(spec):
    (version,) = spec["versions"]
    columns = [
        (item["name"], item["type"], item["jsonPath"].replace('"', "'"))
        for item in version.get("additionalPrinterColumns", ())
    ]
    names = {key: value for key, value in spec["names"].items() if key != "listKind"}
    return names, spec["scope"], version["name"], version["subresources"], columns


def list_differences(ours, theirs, path=""):
    """Yield the fields that only one schema keeps, or that both describe differently."""
    if any(key in ours and ours[key] != theirs.get(key) for key in SHARED_KEYS):
        yield path
    if "items" in ours:
        yield from list_differences(ours["items"], theirs["items"], f"{path}[]")
    own, other = ours.get("properties", {}), theirs.get("properties", {})
    lost = (own.keys() - other.keys()) | (set() if IS_OPEN in ours else other.keys() - own.keys())
    yield from (f"{path}.{name}" for name in sorted(lost))
    for name in own.keys() & other.keys():
        yield from list_differences(own[name], other[name], f"{path}.{name}")


@pytest.mark.parametrize("name", OURS)
def test_clients_see_the_same_names_and_columns(theirs, name):
    assert summarize(OURS[name]) == summarize(theirs[name])


@pytest.mark.parametrize("name", OURS)
def test_neither_schema_prunes_a_field_of_the_other(theirs, name):
    schemas = (
        spec["versions"][0]["schema"]["openAPIV3Schema"] for spec in (OURS[name], theirs[name])
    )
    unused = [".status"] if name.startswith("clusterdomainclaims") else []
    assert list(list_differences(*schemas)) == unused


def test_the_documented_command_leaves_knatives_crds_unchanged(bed, theirs):
    script, _ = terminal.read_commands("Install", terminal.SCALE_TO_ZERO)
    (command,) = (line for line in script.splitlines() if "crds/knative" in line)
    read_generations = functools.partial(
        bed.kubectl, "get", "crds", "-o=jsonpath={.items[*].metadata.generation}"
    )
    before = read_generations()
    output = terminal.Terminal(bed).run(f"! {command} 2>&1")
    assert output.count("Apply failed with") == len(OURS)
    assert read_generations() == before
