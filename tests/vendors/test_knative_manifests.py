"""The checks of Knative's fields and `_example` keys, against Knative's own CRDs and ConfigMaps."""

import pytest
import yaml

from e2e.bed import go_modules
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Snapshot
from ingressctl.plan.checks import inputs
from ingressctl.reconcile.admission import admission_review
from tests.cli.cli_runner import run
from tests.vendors import generator, modules


def list_manifests(serving_pattern, networking_pattern):
    return [
        *modules.folder(go_modules.KNATIVE_SERVING).glob(serving_pattern),
        *modules.folder(go_modules.KNATIVE_NETWORKING).glob(networking_pattern),
    ]


def iter_levels(schema, path=()):
    """Yield the path and field names of each object in a schema, except the status."""
    if schema.get("type") == "array":
        yield from iter_levels(schema["items"], (*path, 0))
    elif "properties" in schema:
        yield path, list(schema["properties"])
        for name, inner in schema["properties"].items():
            if name != "status":
                yield from iter_levels(inner, (*path, name))


def build_with_field(api_version, kind, path, name, value):
    obj = {"apiVersion": api_version, "kind": kind, "metadata": {"name": "a"}, "spec": {}}
    holder = obj
    for key, following in zip(path, (*path[1:], ""), strict=False):
        holder = holder[0] if key == 0 else holder.setdefault(key, [{}] if following == 0 else {})
    holder.setdefault(name, value)
    return obj


def test_every_unknown_field_is_reported_once_and_no_known_one():
    paths = list_manifests("config/core/300-resources/*.yaml", "config/*.yaml")
    schemas = [item for path in paths for item in generator.load_schemas(path)]
    assert len(schemas) == 11
    for api_version, kind, _, schema in schemas:
        for path, names in iter_levels(schema):
            obj = build_with_field(api_version, kind, path, "misspelled", "x")
            found = admission_review.collect_findings(
                obj, snapshot=Snapshot.of(()), settings=Settings()
            )
            reported = [item.path for item in (*found, *inputs.check_objects([obj], Settings()))]
            assert sum("misspelled" in item for item in reported) == 1, (kind, path)
            known = (build_with_field(api_version, kind, path, name, None) for name in names)
            assert not list(inputs.check_objects(known, Settings()))


@pytest.mark.parametrize("has_checksum", [True, False])
def test_only_edited_example_keys_are_reported(has_checksum):
    paths = list_manifests("config/core/configmaps/*.yaml", "config/config-network.yaml")
    objects = {
        obj["metadata"]["name"]: obj for obj in (yaml.safe_load(p.read_text()) for p in paths)
    }
    for obj in () if has_checksum else objects.values():
        del obj["metadata"]["annotations"]

    def list_reported():
        done = run(
            "check", "-f", "-", "--against", "none", stdin=yaml.dump_all(objects.values()).encode()
        )
        lines = (line for line in done.out.splitlines() if "[IC1104]" in line)
        return {line.partition(" is set only")[0].split()[-1] for line in lines}

    assert list_reported() == set()
    edits = {
        "config-autoscaler": ("enable-scale-to-zero", "true", "false"),
        "config-deployment": ("progress-deadline", "600s", "900s"),
        "config-features": ("kubernetes.podspec-affinity", "disabled", "enabled"),
        "config-gc": ("min-non-active-revisions", "20", "2"),
        "config-network": ("autocreate-cluster-domain-claims", "false", "true"),
    }
    for name, (key, old, new) in edits.items():
        data = objects[name]["data"]
        data["_example"] = data["_example"].replace(f'\n{key}: "{old}"', f'\n{key}: "{new}"')
    assert list_reported() == {key for key, _, _ in edits.values()}
