"""The commands beside KServe in Knative mode, on states that the simulator's controller wrote."""

import copy
import json
import re
import shlex

import pytest
import yaml

from ingressctl.api.formats.merge_patch import apply_merge_patch
from ingressctl.api.kserve import rollout_holds, rollouts
from ingressctl.api.kserve.pins import route_pins
from ingressctl.api.records import replace
from ingressctl.api.refs import ref_of
from ingressctl.cli.inputs import cluster_watch
from ingressctl.core.settings import Settings
from ingressctl.core.snapshot import Reader, Snapshot
from ingressctl.core.source.canary_edits import CanaryError, Request
from ingressctl.reconcile.admission import decisions
from ingressctl.sources.kserve.canary_edits import actions
from ingressctl.sources.kserve.rollouts import served_state
from tests.builders import inference_service
from tests.cli.cli_runner import run
from tests.cli.rollout_states import ROLLOUTS, load, set_version, write
from tests.refused_edits import allow_edit
from tests.simulator.comparisons import WRONG
from tests.simulator.kserve.rollouts import start
from tests.simulator.manifests import PREREQUISITES, SERVICE
from tests.unit.plan.describe import owner_chains

STEPS = "steps: [{weight: 10, pause: 5m}, {weight: 100}]"
COMPARED = f"{STEPS}\ncompare: {{configMap: requests}}"
SETUPS = [("--setup", "rollouts"), ("--setup", "beside", "--write", "routes,rollouts")]


def build_service(model, plan=STEPS, annotations=(), **fields):
    annotations = {"serving.kserve.io/deploymentMode": "Knative", **dict(annotations)}
    predictor = {"model": {"modelFormat": {"name": "sklearn"}, "storageUri": f"gs://m/{model}"}}
    if plan:
        annotations[rollouts.PLAN_ANNOTATION] = plan
    return inference_service(
        {"predictor": predictor | fields}, name="iris", namespace="demo", annotations=annotations
    )


def preview(tmp_path, base, edit, *flags):
    files = (
        "-f",
        write(tmp_path / "new.yaml", edit),
        "--against",
        write(tmp_path / "old.yaml", *base),
    )
    result = run("preview", *files, "-o", "human", *flags)
    return " ".join((result.err + result.out).split())


@pytest.mark.parametrize("flags", SETUPS)
@pytest.mark.parametrize(
    ("edit", "share", "codes"),
    [
        (build_service(1), None, set()),
        (build_service(2), "10", {"IC7206"}),
        (build_service(2, COMPARED), None, {"IC7206"}),
        (build_service(1, minReplicas=2), "100", set()),
        (build_service(2, f"{STEPS}\nskip: INC-1"), "100", {"IC7210"}),
        (build_service(2, None), None, {"IC7215"}),
    ],
)
def test_a_preview_of_files_follows_the_plan(tmp_path, flags, edit, share, codes):
    text = preview(tmp_path, [build_service(1)], edit, *flags)
    shifted = re.search(r"iris-predictor-00002 0% -> (\d+)%", text)
    assert (shifted and shifted[1]) == share, text
    assert set(re.findall(r"\[(IC7[24]\d\d)\]", text)) - {"IC7204"} == codes


def test_a_preview_warns_of_disabled_auto_update(tmp_path):
    edit = build_service(1, annotations={"serving.kserve.io/disable-auto-update": "true"})
    text = preview(tmp_path, [build_service(1)], edit, *SETUPS[0])
    assert "while auto-update is disabled" in text
    old = preview(tmp_path, [build_service(1)], edit, *SETUPS[0], "--kserve-release=0.15.2")
    assert "while auto-update is disabled" not in old


@pytest.mark.parametrize(("mode", "setup"), [("Knative", "rollouts"), ("Standard", "beside")])
def test_kserve_alone_names_the_set_up_that_runs_the_plan(tmp_path, mode, setup):
    edit = build_service(1, annotations={"serving.kserve.io/deploymentMode": mode})
    assert f"add --setup {setup}" in preview(
        tmp_path, [PREREQUISITES[1]], edit, "--setup", "kserve"
    )


def test_the_project_file_names_the_set_up(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / ".ingressctl.yaml").write_text("controller: {setup: rollouts}")
    assert "0% -> 10%" in preview(tmp_path, [build_service(1)], build_service(2))


@pytest.mark.parametrize(
    ("flags", "role"),
    [
        (ROLLOUTS, "KServe with ingressctl's rollouts (from Deployment"),
        ((), "KServe with ingressctl's rollouts (from the status"),
        (("--beside=kserve", "--write=routes,rollouts"), "ingressctl beside KServe with rollouts"),
    ],
)
def test_the_set_up_is_detected(tmp_path, flags, role):
    assert f"set-up: {role}" in preview(tmp_path, *load("rest", *flags))


@pytest.mark.parametrize(
    ("state", "version", "expected", "unexpected"),
    [
        ("step", "v3", "0 to create, 0 to change", "IC7206"),
        ("step", "v9", "00003 30% -> 0%", "IC7211"),
        ("rest", "v1", "00003 0% -> 100%", "IC7206"),
        ("rest", "v9", "IC7206", "predictor-00002 100% -> 0%"),
        ("rejected", "v2", "00005 0% -> 100%", "00004 0% ->"),
        ("rejected", f"v4{WRONG}", "IC7211", "0% ->"),
        ("rejected", f"v4{WRONG}", "gets all traffic if the Knative Service", "0% ->"),
    ],
)
def test_a_preview_continues_the_stored_rollout(tmp_path, state, version, expected, unexpected):
    objects, manifest = load(state, *ROLLOUTS)
    text = preview(tmp_path, objects, set_version(manifest, version))
    assert expected in text
    assert unexpected not in text


def test_a_preview_of_an_approval_shows_the_next_step(tmp_path):
    with start() as team:
        team.plan = {"steps": [{"weight": 30}]}
        team.start_good()
        team.reach("AwaitingApproval")
        team.cluster.settle()
    team.plan["steps"].append({"weight": 60})
    text = preview(tmp_path, team.cluster.api.objects.values(), team.build())
    assert "00001 70% -> 40%" in text


@pytest.mark.parametrize("state", ["step", "rest"])
def test_a_runtime_edit_starts_a_rollout(tmp_path, state):
    runtime = copy.deepcopy(PREREQUISITES[1])
    runtime["spec"]["containers"][0]["image"] = "other"
    text = preview(tmp_path, load(state, *ROLLOUTS)[0], runtime)
    assert "IC7206" in text, text


@pytest.mark.parametrize("state", ["rest", "step", "rejected"])
def test_an_unchanged_manifest_moves_no_traffic(tmp_path, state):
    text = preview(tmp_path, *load(state, *ROLLOUTS))
    assert not re.search(r"% ->|IC7206|prev-|canaryTrafficPercent", text), text


@pytest.mark.parametrize(
    ("fields", "expected"),
    [({"attempt": 2}, "IC7206"), ({"skip": "x"}, "0% -> 100%"), ({}, "IC7214")],
)
def test_a_rejected_model_can_be_retried_or_accepted(tmp_path, fields, expected):
    objects, manifest = load("rejected", *ROLLOUTS)
    annotations = manifest["metadata"]["annotations"]
    plan = yaml.safe_load(annotations[rollouts.PLAN_ANNOTATION])
    annotations[rollouts.PLAN_ANNOTATION] = json.dumps(plan | fields)
    manifest["spec"]["predictor"]["scaleTarget"] = 3
    text = preview(tmp_path, objects, manifest)
    assert (expected in text, "IC7214" in text) == (True, not fields), text


def test_an_edit_retries_a_model_that_never_started(tmp_path):
    objects, manifest = load("step", *ROLLOUTS)
    edit_progress(objects, phase="RolledBack", weight=0, unstarted_spec="earlier")
    manifest["spec"]["predictor"]["minReplicas"] = 3
    text = preview(tmp_path, objects, manifest)
    assert ("IC7206" in text, "IC7214" in text) == (True, False), text


def test_a_new_plan_with_a_new_model_is_refused(tmp_path):
    assert "IC7215" in preview(tmp_path, [build_service(1, None)], build_service(2), *SETUPS[0])


def test_a_new_plan_takes_over_a_manual_canary(tmp_path):
    old = build_service(1, None, canaryTrafficPercent=20)
    text = preview(tmp_path, [old], build_service(1), *SETUPS[0])
    assert "00002 20% -> 10%" in text
    assert "IC3501" not in text, "the controller keeps the host prev"
    assert "- prev-" not in text


def test_a_new_domain_keeps_the_pinned_split(tmp_path):
    metadata = {"name": "config-domain", "namespace": "knative-serving"}
    domain = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"b.test": ""}}
    text = preview(tmp_path, load("rejected", *ROLLOUTS)[0], domain)
    assert ("b.test" in text, "00004" in text) == (True, False), text


@pytest.mark.parametrize("flags", [(), ("--prometheus-url=http://prometheus.test",)])
def test_a_gated_model_gets_a_share_only_with_prometheus(tmp_path, flags):
    objects, manifest = load("rest", *ROLLOUTS, *flags)
    plan = f"{STEPS}\ngates: [{{name: up, query: up, min: 1}}]"
    manifest["metadata"]["annotations"][rollouts.PLAN_ANNOTATION] = plan
    text = preview(tmp_path, objects, set_version(manifest, "v9"))
    assert ("0% -> 10%" in text, text.count("[IC7203]")) == (bool(flags), int(not flags)), text


def build_pair(model, transformer, plan=STEPS, mode="Knative"):
    obj = build_service(model, plan, {"serving.kserve.io/deploymentMode": mode})
    if transformer:
        obj["spec"]["transformer"] = {
            "containers": [{"name": "kserve-container", "image": f"t:{transformer}"}]
        }
    return obj


ON_TRANSFORMER = f"{STEPS}\ncanary: transformer"
RELEASED = "transformer-00002 0% -> 100%"


@pytest.mark.parametrize("setup", ["rollouts", "ingressctl"])
@pytest.mark.parametrize(
    ("old", "new", "expected", "unexpected"),
    [
        ((1, 1), (2, 2), "calls the new model during the steps", f"IC7210|{RELEASED}"),
        ((1, 1), (2, 2, f"{STEPS}\nskip: x"), RELEASED, "IC7221"),
        ((1, 1), (1, 2), RELEASED, "IC7221"),
        ((1, 0), (2, 1), "the added transformer serves at once", "IC7210"),
        ((1, 1), (2, 0), "the transformer is removed at once", "IC7210"),
        ((1, 1, ON_TRANSFORMER), (2, 2, ON_TRANSFORMER), "controls only the transformer", RELEASED),
    ],
)
def test_a_model_that_changes_with_its_transformer(tmp_path, setup, old, new, expected, unexpected):
    text = preview(tmp_path, [build_pair(*old)], build_pair(*new), "--setup", setup)
    assert expected in text, text
    assert not re.search(unexpected, text), text


def test_standard_mode_can_split_the_pair(tmp_path):
    old, new = (build_pair(version, version, mode="Standard") for version in (1, 2))
    allowed = allow_edit(new, old)
    assert "cannot switch both" in preview(tmp_path, [old], allowed, "--setup", "ingressctl")


@pytest.mark.parametrize(("version", "expected"), [("v9", {"IC7221"}), ("v1", set())])
def test_the_webhook_warns_of_a_pair_unless_its_model_is_accepted(version, expected):
    objects, _ = load("rest")
    old = find_service(objects)
    new = set_version(copy.deepcopy(old), version)
    for number, obj in enumerate((old, new), 1):
        obj["spec"]["transformer"] = build_pair(1, number)["spec"]["transformer"]
    settings = Settings().with_setup("kserve").with_rollouts()
    reader = Reader(Snapshot.of(objects), settings, providers={})
    assert {item.code for item in decisions.review_rollout(new, old, reader).warnings} == expected


def find_service(objects):
    return next(obj for obj in objects if ref_of(obj) == SERVICE)


def find_knative(objects, kind, name="m-predictor"):
    key = ("serving.knative.dev", kind, SERVICE.namespace, name)
    return next(obj for obj in objects if ref_of(obj) == key)


def edit_progress(objects, **fields):
    service = find_service(objects)
    progress = replace(rollouts.read_progress(service), **fields)
    service["status"] = rollouts.with_progress(service["status"], progress)


def wait(tmp_path, objects):
    flags = ("--against", write(tmp_path / "dump.yaml", *objects), "-n", SERVICE.namespace)
    return run("wait", f"isvc/{SERVICE.name}", "--for=rollout", *flags)


@pytest.mark.parametrize(
    ("state", "code", "text"),
    [("rest", 0, ""), ("step", 3, "predictor at 30%"), ("rejected", 3, "will not be")],
)
def test_wait_reports_the_rollout(tmp_path, state, code, text):
    result = wait(tmp_path, load(state, *ROLLOUTS)[0])
    assert (result.code, text in result.err) == (code, True), result.err


@pytest.mark.parametrize("state", ["rest", "rejected"])
def test_wait_does_not_take_the_result_of_an_earlier_edit(tmp_path, state):
    objects, _ = load(state, *ROLLOUTS)
    find_service(objects)["metadata"]["generation"] += 1
    result = wait(tmp_path, objects)
    assert (result.code, "will not be" in result.err) == (3, False), result.err


@pytest.mark.parametrize("key", [rollouts.PLAN_ANNOTATION, "autoscaling.knative.dev/min-scale"])
def test_wait_needs_kserve_to_apply_an_edit_that_keeps_the_model(tmp_path, key):
    objects, _ = load("rest", *ROLLOUTS)
    for obj in objects:
        if ref_of(obj).group_kind == ("serving.knative.dev", "Service"):
            obj["spec"]["template"]["metadata"]["annotations"][key] = "0"
    result = wait(tmp_path, objects)
    assert (result.code, "has not applied" in result.err) == (3, True), result.err


def query(tmp_path, objects, *words):
    dump = write(tmp_path / "dump.yaml", *objects)
    return run(*words, "--against", dump, "-n", SERVICE.namespace)


@pytest.mark.parametrize(
    ("state", "stage", "shares"),
    [
        ("rest", "Succeeded", {"latest": 100}),
        ("step", "Serving", {"latest": 30, "prev": 70}),
        ("rejected", "RolledBack", {"latest": 0, "prev": 100}),
    ],
)
def test_status_reads_the_route_while_kserve_is_behind(tmp_path, state, stage, shares):
    objects, _ = load(state, *ROLLOUTS)
    stale = find_service(load("rest")[0])["status"]["components"]
    find_service(objects)["status"]["components"] = stale
    status = json.loads(query(tmp_path, objects, "canary", "m", "-ojson").out)
    assert (status["rollout"]["stage"], status["rollout"]["share"]) == (stage, shares["latest"])
    for key in ("desired", "configured"):
        assert {item["name"]: item[key] for item in status["variants"]} == shares
    assert set(map(str, shares.values())) <= set(
        query(tmp_path, objects, "get", "isvc").out.split()
    )


def test_a_rollback_that_the_route_lacks_is_not_reported_as_done(tmp_path):
    objects, _ = load("step", *ROLLOUTS)
    edit_progress(objects, phase="RolledBack", weight=0)
    result = query(tmp_path, objects, "canary", "m")
    assert re.search("RollingBack, .* at 30%", result.out)
    assert "but still gets 30%" in " ".join(result.err.split())


@pytest.mark.parametrize(
    "command", ["canary m", "describe isvc/m", "check", "wait isvc/m --for=rollout", "explain URL"]
)
def test_every_command_names_the_way_around_a_dead_stable_model(tmp_path, command):
    objects = [obj for obj in load("step", *ROLLOUTS)[0] if obj["kind"] != "Pod"]
    stable = find_knative(objects, "Revision", "m-predictor-00002")
    stable["status"] = {"conditions": [{"type": "Ready", "status": "False"}]}
    url = find_knative(objects, "Service")["status"]["url"]
    result = query(tmp_path, objects, *command.replace("URL", url).split())
    text = " ".join((result.out + result.err).split())
    assert ("canary m promote" in text, "canaryTrafficPercent" in text) == (True, False), text


def test_wait_includes_a_transformer_that_is_still_held(tmp_path):
    objects, _ = load("rest", *ROLLOUTS)
    seen = rollouts.read_progress(find_service(objects)).kserve
    pins = {**seen.pins, "transformer": rollouts.Pin(is_waiting=True)}
    edit_progress(objects, kserve=replace(seen, pins=pins))
    assert "the new transformer does not serve yet" in wait(tmp_path, objects).err


@pytest.mark.parametrize(("reason", "is_terminal"), [("Capacity", False), ("Starting", True)])
def test_wait_outlasts_a_lack_of_room(tmp_path, reason, is_terminal):
    objects, _ = load("step", *ROLLOUTS)
    edit_progress(objects, wait=reason)
    failed = {"type": "Ready", "status": "False", "reason": "ProgressDeadlineExceeded"}
    find_knative(objects, "Revision", "m-predictor-00003")["status"]["conditions"] = [failed]
    assert ("will not be" in wait(tmp_path, objects).err) == is_terminal


def fail_model(objects):
    """Set what KServe reports while any revision of the predictor crashes."""
    status = find_service(objects)["status"]
    status["modelStatus"] = {"transitionStatus": "BlockedByFailedLoad"}
    status["conditions"] = [{"type": "Ready", "status": "False"}]


def test_wait_names_what_the_plan_needs_instead_of_an_earlier_crash(tmp_path):
    objects, _ = load("step", *ROLLOUTS)
    fail_model(objects)
    edit_progress(objects, wait="Configuration", message="waiting for the owner's consent")
    assert "the owner's consent" in " ".join(wait(tmp_path, objects).err.split())


@pytest.mark.parametrize(("state", "is_said"), [("rejected", True), ("step", False)])
def test_the_headline_says_who_serves_after_a_crash(tmp_path, state, is_said):
    objects, _ = load(state, *ROLLOUTS)
    fail_model(objects)
    text = " ".join(query(tmp_path, objects, "canary", "m").out.split())
    assert ("the stable one has all traffic" in text) == is_said, text


def test_serving_does_not_need_the_controller_for_rollouts(tmp_path):
    objects, _ = load("step", *ROLLOUTS)
    objects[-1]["status"] = {}
    assert "keeps its traffic split" in query(tmp_path, objects, "canary", "m").out


@pytest.mark.parametrize(("later", "code", "warns"), [("rest", 0, True), ("step", 3, False)])
def test_wait_warns_that_its_model_was_replaced(api, tmp_path, monkeypatch, later, code, warns):
    def watch(_ref, _context, _base, _printer, handle, **_timing):
        handle(Snapshot.of(load(later, *ROLLOUTS)[0]))

    monkeypatch.setattr(cluster_watch, "watch", watch)
    api.groups += ("serving.knative.dev",)
    api.manifests += load("step", *ROLLOUTS)[0]
    config = api.kubeconfig(tmp_path / "config", namespace=SERVICE.namespace)
    result = run("wait", "isvc/m", "--for=rollout", "-q", "--kubeconfig", config)
    assert (result.code, "replaced the model" in result.err) == (code, warns), result.err


def test_compare_advises_no_wait_for_a_rejected_model(api, tmp_path):
    with start() as team:
        team.annotations["serving.kserve.io/enable-tag-routing"] = "true"
        team.ship_wrong()
        objects = copy.deepcopy(list(team.cluster.api.objects.values()))
    for kind in ("Route", "Service"):  # as after a crash
        for target in find_knative(objects, kind)["status"]["traffic"]:
            target["revisionName"] = "m-predictor-00001"
    api.groups += ("serving.knative.dev",)
    api.manifests += objects
    config = api.kubeconfig(tmp_path / "config", namespace=SERVICE.namespace)
    result = run("canary", "m", "compare", "-d", "{}", "--kubeconfig", config)
    assert "; revert or replace it" in " ".join(result.err.split()), result.err


@pytest.mark.parametrize("is_seen", [True, False])
def test_wait_does_not_take_the_crash_of_an_earlier_model(tmp_path, is_seen):
    objects, _ = load("step", *ROLLOUTS)
    fail_model(objects)
    if not is_seen:
        find_service(objects)["metadata"]["generation"] += 1
    result = wait(tmp_path, objects)
    assert (result.code, "will not be" in result.err) == (3, False), result.err


@pytest.mark.parametrize(
    ("number", "shortcut", "is_terminal"),
    [("00003", "Accepted", True), ("00003", "", False), ("00002", "Accepted", False)],
)
def test_wait_ends_on_a_crash_that_the_plan_does_not_count(tmp_path, number, shortcut, is_terminal):
    objects, _ = load("step", *ROLLOUTS)
    edit_progress(objects, shortcut=shortcut)
    find_service(objects)["status"]["conditions"] = [{"type": "Ready", "status": "Unknown"}]
    for obj in (item for item in objects if number in item["metadata"]["name"]):
        if obj["kind"] == "Revision":
            obj["status"]["conditions"] = [{"type": "Ready", "status": "Unknown"}]
            owner = obj
    objects.append(owner_chains.waiting_pod(owner, "CrashLoopBackOff"))
    objects[-1]["metadata"]["namespace"] = SERVICE.namespace
    result = wait(tmp_path, objects)
    assert (result.code, "will not be" in result.err) == (3, is_terminal), result.err


def test_a_model_that_came_after_the_uninstall_has_no_verdict(tmp_path):
    objects, _ = load("rest", *ROLLOUTS)
    find_knative(objects, "Service")["status"]["latestCreatedRevisionName"] = "m-predictor-00009"
    result = wait(tmp_path, objects)
    assert (result.code, "to see the latest edit" in result.err) == (3, True), result.err


def test_wait_fails_if_no_controller_runs_the_plan(tmp_path):
    flags = ("--against", write(tmp_path / "dump.yaml", *load("rest")[0]), "--setup=kserve")
    result = run("wait", f"isvc/{SERVICE.name}", "-n", SERVICE.namespace, "--for=rollout", *flags)
    assert (result.code, "KServe alone ignores" in result.err) == (3, True), result.err


def edit_rollout(team, action):
    settings = Settings().with_setup("kserve").with_rollouts()
    reader = Reader(team.cluster.snapshot, settings, providers={})
    edit = actions.apply(
        team.stored, Request(action, (), "", ""), stored=team.stored, reader=reader
    )
    assert edit.obj["spec"] == team.stored["spec"]
    team.cluster.api.set_status(team.stored, edit.obj["status"], "ingressctl-canary")
    return edit


def is_served(team, edit):
    reader = Reader(team.cluster.snapshot, Settings(), providers={})
    stable = edit.stable_revisions["predictor"]
    return served_state.has_all_traffic(team.stored, "predictor", stable, reader)


@pytest.mark.parametrize(
    ("action", "stage", "model"), [("abort", "RolledBack", "v1"), ("promote", "Succeeded", "v2")]
)
def test_an_action_needs_no_revision(action, stage, model):
    with start() as team:
        team.allowed.add(model)
        team.cluster.kserve.delay = 20
        team.cluster.apply(set_version(team.build(), "v2"))
        team.cluster.run(2)
        assert not team.progress.kserve.revision
        edit_rollout(team, action)
        team.cluster.run(200)
        assert (team.progress.stage, team.reached) == (stage, {model})


def test_promote_replaces_a_stable_revision_that_is_gone():
    with start() as team:
        team.start_good()
        team.abort()
        objects = team.cluster.api.objects.values()
        team.cluster.api.remove(ref_of(find_knative(objects, "Revision", "m-predictor-00001")))
        team.run_until(lambda: team.progress.is_stable_down, "the loss is not reported")
        edit_rollout(team, "promote")
        team.run_until(lambda: team.progress.is_complete, "the promotion has no effect")
        assert team.reached == {"v2"}


def test_the_controller_follows_an_abort_and_a_promotion():
    with start() as team:
        with pytest.raises(CanaryError, match="there is no rollout to abort"):
            edit_rollout(team, "abort")
        team.start_good()
        team.cluster.run(3)
        edit = edit_rollout(team, "abort")
        assert not is_served(team, edit)
        team.cluster.run(120)
        assert is_served(team, edit)
        assert (team.reached, team.progress.phase) == ({"v1"}, "RolledBack")
        assert "was rolled back" in edit_rollout(team, "promote").warnings[0]
        team.run_until(lambda: team.progress.is_complete, "the promotion has no effect")
        assert (team.reached, team.percent_field) == ({"v2"}, None)


@pytest.mark.parametrize("action", ["abort", "promote"])
def test_a_manifest_keeps_its_plan(tmp_path, action):
    path = write(tmp_path / "iris.yaml", build_service(1))
    before = path.read_text()
    result = run("canary", "iris", action, "-f", path, *SETUPS[0])
    assert (result.code, path.read_text()) == (2, before)
    assert "without -f" in result.err


def replace_pin_with_hold(objects):
    """Leave the service as 0.8.0 did, and return it."""
    service = find_service(objects)
    for kind in ("Service", "Route"):
        stable = find_knative(objects, kind)["metadata"]["annotations"].pop(route_pins.ANNOTATION)
    service["status"]["components"]["predictor"]["latestRolledoutRevision"] = stable
    service.update(rollout_holds.with_hold(service, "predictor", 0, "a"))
    seen = rollouts.read_progress(service).kserve
    edit_progress(objects, kserve=rollouts.Observed("a", seen.revision, seen.source))
    return service


def check(api, tmp_path, objects):
    api.groups += ("serving.knative.dev",)
    api.manifests += objects
    kubeconfig = api.kubeconfig(tmp_path / "config", namespace=SERVICE.namespace)
    result = run("check", "--kubeconfig", kubeconfig, "-o", "json")
    return [item for item in json.loads(result.out)["findings"] if item["code"] == "IC7219"]


@pytest.mark.parametrize("state", ["rest", "rejected"])
@pytest.mark.parametrize("flags", [(), ("--beside=kserve",)])
def test_check_reports_a_stranded_service(api, tmp_path, state, flags):
    objects, _ = load(state, *flags)
    service = replace_pin_with_hold(objects)
    if flags:  # 0.7.0 erases the progress
        del service["status"]["annotations"]
    (finding,) = check(api, tmp_path, objects)
    assert ("may have a rejected model" in finding["help"]) == (state == "rejected")
    assert ("=m-predictor-00005" in finding["help"]) == (state == "rejected")
    released = apply_merge_patch(service, json.loads(shlex.split(finding["help"])[-1]))
    assert "canaryTrafficPercent" not in released["spec"]["predictor"]


def test_a_service_with_its_controller_is_not_stranded(api, tmp_path):
    assert check(api, tmp_path, load("rejected", *ROLLOUTS)[0]) == []


@pytest.mark.parametrize(("action", "is_named"), [("abort", True), ("promote", False)])
def test_no_sync_undoes_an_abort_or_a_promotion(api, tmp_path, action, is_named):
    objects, _ = load("step", *ROLLOUTS)
    flux = {"kustomize.toolkit.fluxcd.io/name": "ml", "kustomize.toolkit.fluxcd.io/namespace": "cd"}
    next(obj for obj in objects if ref_of(obj) == SERVICE)["metadata"]["labels"] = flux
    api.manifests += json.loads(json.dumps(objects))
    api.groups += ("serving.knative.dev",)
    flags = ("--kubeconfig", api.kubeconfig(tmp_path / "config"), "-n", SERVICE.namespace)
    result = run("canary", SERVICE.name, action, *flags, "--dry-run")
    assert result.code == 0, result.err
    assert ("cd/ml still has the aborted model. It stays at 0%" in result.err) == is_named
    assert not re.search("flux suspend|-f FILE|restores", result.err)
