# Differences that a whole suite or one case stands on beside those it is about, each with
# the reason: SUITE, SUITE/NAME, or SUITE REPORT for the marked cases of a report: list of
# "ID: reason".
field:
- "IG-R18: graphs in Knative mode; the cases leave config-autoscaler out, which Knative installs"
- "Q27: the ConfigMaps of these cases leave the key deploy out and mean the default, Knative"
field/first label of the rendered host over 63 characters:
- "Q16: the case wants a condition; the reference sets none, by spec/kserve-ingress.md Q16"
field/destinations and hosts in generated VirtualServices:
- "Q1: only the predictor has a URL here; the reference makes no route before the transformer has one"
field F7:
- "Q36: the report is about promotions as well"
field F89:
- "Q36: what routes are to lead to is waited for as well"
field F35:
- "Q19: the report is about explain requests of models with unusual names as well"
field F17:
- "IG-D17: the case wants Content-Type kept as well"
field F19:
- "IG-D10: the limit of a step is answered with 504 as well"
field F21:
- "IG-D17: the coding and the lengths of binary tensors are handed on as well"
field F72:
- "IG-D13: integers are kept as they are"
field F73:
- "IG-D17: the pattern matches Accept-Encoding and the fields of a body as well"
field F74:
- "IG-D1: the report is about loops as well"
