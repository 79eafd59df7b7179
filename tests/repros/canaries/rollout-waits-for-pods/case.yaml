kind: rollout-waits-for-pods
args: [check, -f, input.yaml, --against, none, --setup, rollouts, --assume, ready]
right: The rollout has waited for pods for more than 15 minutes, and check names the quota.
exit: 0
contains: [IC7223, 'quota:\s+gpus']
lacks: []
