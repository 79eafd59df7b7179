#!/usr/bin/env bash
# Run `ingressctl check`, and write its findings and the traffic report to the job summary.
# File names and manifests are untrusted, so they reach the log and the summary only as text.
set -euo pipefail

ingressctl=$RUNNER_TEMP/ingressctl/bin/ingressctl
work=$(mktemp -d "$RUNNER_TEMP/report.XXXXXX")
trap 'rm -rf "$work"' EXIT
# GitHub discards a summary above 1 MiB.
findings_limit=200000
report_limit=700000

# Print the commit that the change is merged into, after fetching it into a shallow clone.
find_base() {
    local base=$BASE_SHA parents
    if [[ ${GITHUB_EVENT_NAME:-} == pull_request && $(git rev-parse HEAD) == "${GITHUB_SHA:-}" ]]; then
        # The merge commit may be built on a newer commit than the event names.
        parents=$(git cat-file commit HEAD | sed -n '1,/^$/s/^parent //p')
        if [[ $parents == *$'\n'* ]]; then base=${parents%%$'\n'*}; fi
    fi
    if ! git cat-file -e "$base^{commit}" 2>/dev/null && ! git fetch -q --depth=1 origin "$base"; then
        echo "::error::Cannot fetch the base commit. Set fetch-depth: 2 in actions/checkout." >&2
        return 2
    fi
    echo "$base"
}

# Print the whole lines that fit into a number of bytes.
print_start() {
    if (($(wc -c <"$1") > $2)); then head -c "$2" "$1" | sed '$d'; else cat "$1"; fi
}

against=${INPUT_AGAINST:-}
if [[ -z $against && -n ${BASE_SHA:-} ]]; then against=git:$(find_base); fi
arguments=(--recursive "--against=${against:-none}" "--fail-on=${INPUT_FAIL_ON:-warning}")
if [[ $against == git:* ]]; then arguments+=(--prune); fi
while IFS= read -r line; do
    if [[ -n $line ]]; then arguments+=("--filename=$line"); fi
done <<<"${INPUT_PATHS:-.}"
while IFS= read -r line; do
    if [[ -n $line ]]; then arguments+=("$line"); fi
done <<<"${INPUT_ARGS:-}"

status=0
"$ingressctl" check "${arguments[@]}" </dev/null >"$work/findings" 2>"$work/notices" || status=$?
cat "$work/notices" >>"$work/findings"
: >"$work/report"
if ((status < 2)); then
    # preview exits with 2 for a rejected object, which check has already reported.
    "$ingressctl" preview "${arguments[@]}" --output=github </dev/null >"$work/report" 2>/dev/null || true
fi

token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
echo "::stop-commands::$token"
cat "$work/findings"
echo "::$token::"

{
    if ((status == 0)); then echo "## ingressctl check passed"; else echo "## ingressctl check failed"; fi
    if (($(wc -c <"$work/findings") > findings_limit || $(wc -c <"$work/report") > report_limit)); then
        printf '\nThis summary is truncated. The log has all findings.\n'
    fi
    # No content can end an indented code block.
    echo
    print_start "$work/findings" $findings_limit | tr -d '\r' | sed 's/^/    /'
    echo
    print_start "$work/report" $report_limit
} >>"$GITHUB_STEP_SUMMARY"
exit $status
