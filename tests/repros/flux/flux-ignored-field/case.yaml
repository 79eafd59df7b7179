args: [check, -f, pr, -R, --against, base, --prune, --setup, kserve]
right: The Kustomization ignores that field, so Flux leaves the canary at 30%. A finding or a notice says that the edit is ignored.
exit: 0
contains: [ignores /spec/predictor/canaryTrafficPercent]
lacks: [IC3220]
