args: [canary, iris, set, 20, -f, input.yaml, --dry-run]
right: It edits the share, and does not claim to know the revisions. It may say that a manifest does not show them, as abort does.
exit: 0
contains: ['canaryTrafficPercent: 20']
lacks: ['same\s+revision', 'have\s+no\s+effect']
