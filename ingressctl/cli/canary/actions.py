"""The help of each action of `canary`."""

from ingressctl.cli.parsing.help_format import Action

_EDIT_FLAGS = ("--component", "--dry-run", "--output")
_EDITS = (
    "The change goes to the cluster. With -f, the file is edited in place instead, and the cluster "
    "is read only with --against cluster. An invalid change exits with 2 and changes nothing."
)

ACTIONS = {
    "status": Action(
        "NAME [status]",
        "Show the desired, configured and observed share of each variant.",
        "Observed shares need --measure, --prometheus-url or --envoy-url. With --measure, it exits "
        "with 1 if a share is clearly wrong, and with 2 if none could be measured.",
        (
            "ingressctl canary model status -f model.yaml",
            "ingressctl canary model status --watch  # needs a kubeconfig",
        ),
        (
            *("--watch", "--output", "--measure", "--gateway", "--cacert"),
            *("--prometheus-url", "--envoy-url", "--window"),
        ),
    ),
    "set": Action(
        "NAME set [CANARY=]PERCENT...",
        "Change the weights.",
        _EDITS,
        (
            "ingressctl canary model set blue=20 --dry-run    # needs a kubeconfig",
            "ingressctl canary model set latest=10 prev=rest  # needs a kubeconfig",
        ),
        _EDIT_FLAGS,
    ),
    "promote": Action(
        "NAME promote [CANARY]",
        "Make a canary the stable version.",
        _EDITS,
        ("ingressctl canary model promote blue  # needs a kubeconfig",),
        (*_EDIT_FLAGS, "--timeout"),
    ),
    "abort": Action(
        "NAME abort [CANARY]...",
        "Set canaries to 0%.",
        f"{_EDITS} Under a rollout plan, it waits for the routes to follow, or exits with 3.",
        ("ingressctl canary model abort  # needs a kubeconfig",),
        (*_EDIT_FLAGS, "--timeout"),
    ),
    "tags": Action(
        "NAME tags",
        "Print a request for each tag.",
        "A tag selects one variant regardless of the weights. On a cluster, it also prints a "
        "request through the API server for each variant.",
        ("ingressctl canary model tags -f model.yaml",),
        ("--output",),
    ),
    "compare": Action(
        "NAME compare [CANARY] -d BODY",
        "Send requests to the stable version and a canary, and compare the answers.",
        "Without a reachable tag, it calls the pods through the API server. With -f, it calls "
        "ingressctl up. Exits with 1 if the answers differ or the canary fails, "
        "with 2 if they could not be compared, and with 3 if the run did not finish.",
        ("ingressctl canary model compare -d @rows.jsonl  # needs a kubeconfig",),
        (
            *("--data", "--header", "--path", "--gateway", "--cacert", "--component"),
            *("--tolerance", "--ignore-field", "--status-only", "--min-agreement"),
            *("--min-row-agreement", "--max-canary-errors", "--max-latency-ratio"),
            *("--concurrency", "--rate", "--response-timeout", "--timeout"),
            *("--save-differing", "--output"),
        ),
    ),
}
