args:
- preview
- -f
- input.yaml
- --against
- before.yaml
- --setup
- rollouts
- --exit-zero
right: The plan adds no host, or a warning says that the policy does not cover the new one.
exit: 0
contains:
- (?m)^(warning|error) .*(\n +.*)*prev-iris-predictor|\A(?![\s\S]*prev-)
lacks: []
