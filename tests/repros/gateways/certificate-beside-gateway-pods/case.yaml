args: [check, -f, input.yaml, --against, none, --setup, kserve, --fail-on, warning]
right: The only Certificate that creates the Secret wildcard covers one label, and the host oak.lab.ml.example.org has two. IC5801 is reported.
exit: 1
contains: [IC5801]
lacks: ['kind Certificate .* is not used']
