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
event=${GITHUB_EVENT_NAME:-}
no_history="Cannot fetch the base commit. Set fetch-depth: 0 in actions/checkout."
no_change="The checkout is the target branch, so the change would not be checked. Use the pull_request event."

fail() {
    echo "::error::$1" >&2
    exit 2
}

# Print the checkout that contains a path, which the change may have deleted.
find_checkout() {
    local directory=$1
    while [[ ! -d $directory ]]; do directory=$(dirname -- "$directory"); done
    git -C "$directory" rev-parse --show-toplevel 2>/dev/null
}

# Print the commit to compare with, after fetching it into a shallow clone.
find_base() {
    local base=$BASE_SHA head first second
    head=$(git rev-parse HEAD)
    read -r first second < <(git cat-file commit HEAD | sed -n '1,/^$/s/^parent //p' | xargs)
    if [[ $event == pull_request && $head == "${GITHUB_SHA:-}" && -n $second ]] ||
        [[ -n $second && $second == "${HEAD_SHA:-}" ]]; then
        # The merge commit may be built on a newer commit than the event names.
        base=$first
    elif [[ $event != merge_group && $base != "$first" ]]; then
        # A branch lacks what was added to the target since they diverged.
        if ! git merge-base "$base" HEAD >/dev/null 2>&1; then
            git fetch -q --depth=2147483647 origin "$base" "$head" || true
        fi
        base=$(git merge-base "$base" HEAD 2>/dev/null) || fail "$no_history"
    fi
    if ! git cat-file -e "$base^{commit}" 2>/dev/null; then
        git fetch -q --depth=1 origin "$base" || fail "$no_history"
    fi
    if [[ $base == "$head" ]]; then fail "$no_change"; fi
    echo "$base"
}

# Print the whole lines that fit into a number of bytes.
print_start() {
    if (($(wc -c <"$1") > $2)); then head -c "$2" "$1" | sed '$d'; else cat "$1"; fi
}

paths=()
while IFS= read -r line; do
    if [[ -n $line ]]; then paths+=("$line"); fi
done <<<"${INPUT_PATHS:-.}"
# With `path`, actions/checkout clones into a directory below the workspace.
nested=(*/.git)
if [[ ${paths[*]:-.} == . && ! -e .git && ${#nested[@]} == 1 && -e ${nested[0]} ]]; then
    paths=("./${nested[0]%/.git}")
fi
checkout=$(find_checkout "${paths[0]:-.}") || checkout=

if [[ $event == pull_request_target && -n $checkout ]]; then
    if [[ $(git -C "$checkout" rev-parse HEAD) == "${GITHUB_SHA:-}" ]]; then fail "$no_change"; fi
fi
against=${INPUT_AGAINST:-}
if [[ -z $against && -n ${BASE_SHA:-} ]]; then
    if [[ -z $checkout ]]; then fail "The paths are not in a Git checkout. Set paths to the path of actions/checkout."; fi
    against=git:$(cd "$checkout" && find_base)
fi
arguments=(--recursive "--against=${against:-none}" "--fail-on=${INPUT_FAIL_ON:-harm}")
if [[ $against == git:* ]]; then arguments+=(--prune); fi
for path in "${paths[@]}"; do arguments+=("--filename=$path"); done
while IFS= read -r line; do
    if [[ -n $line ]]; then arguments+=("$line"); fi
done <<<"${INPUT_ARGS:-}"

accepted=$(grep -iE '^\s*Ingressctl-Accept:\s*[0-9a-f]{12}\s*$' <<<"${INPUT_ACCEPT:-}" | cut -d: -f2 || true)

status=0
INGRESSCTL_ACCEPT=$accepted "$ingressctl" check --output=github "${arguments[@]}" </dev/null \
    >"$work/output" 2>"$work/notices" || status=$?
# Only annotations start with "::", and ingressctl has escaped them. The verdict stays last.
grep '^::' "$work/output" >"$work/annotations" || true
{ cat "$work/notices"; grep -v '^::' "$work/output" || true; } >"$work/findings"
: >"$work/report"
if ((status < 2)); then
    # preview exits with 2 for a rejected object, which check has already reported.
    "$ingressctl" preview "${arguments[@]}" --output=github </dev/null >"$work/report" 2>/dev/null || true
fi

token=$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')
echo "::stop-commands::$token"
cat "$work/findings"
echo "::$token::"
cat "$work/annotations"

{
    if ((status != 0)); then
        echo "## ingressctl check failed"
    elif grep -q 'some changes are not checked$' "$work/findings"; then
        echo "## ingressctl could not check every change"
    else
        echo "## ingressctl check passed"
    fi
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
