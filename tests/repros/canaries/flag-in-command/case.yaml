args:
- check
- -f
- input.yaml
- --against
- none
- --setup
- beside
- --provider
- istio
- --exit-zero
right: A finding says that the transformer calls the stable predictor.
exit: 0
contains:
- (?m)^ *(warning|error) .*(\n {2,}(?!info |warning |error ).*)*(?i:predictor_host|never reach|bypass)
lacks: []
