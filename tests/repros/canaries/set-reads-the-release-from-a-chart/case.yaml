args: [canary, churn, set, 50, -f, input.yaml, --dry-run, --setup, kserve]
right: canary finds KServe's release in a HelmRelease, as check does, and refuses a weight that 0.20 ignores.
exit: 2
contains: ['KServe\s+0\.20\S*\s+sends\s+no\s+traffic', 'from the chart in input\.yaml']
