args: [check, -f, pr, -R, --against, base, --prune, --setup, kserve]
right: The pull request upgrades KServe's chart. As with chartRef, both releases are read from the chart, and the change is reported as not checked.
exit: 1
contains: [IC1701, KServe 0\.18\.1]
