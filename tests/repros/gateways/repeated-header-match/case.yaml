report: found in 0.12.0
kind: missed-fault
args: [explain, 'http://models.example.com/', -H, 'X-Variant: blue', -f, input.yaml, --against, none,
  --setup, ingressctl, --exit-zero]
right: Of two header matches with the same name, only the first counts.
exit: 0
contains: [canary\.demo]
lacks: [stable\.demo]
