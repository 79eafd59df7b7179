"""Tags: a request that names one version of a model reaches that version, or fails.

| Module | Job |
|---|---|
| `names` | A service's tags, their header and their hosts |
| `header_rules`, `standard_rules`, `knative_rules` | The rules that select or refuse a tag |
| `transformers` | Whether a transformer forwards the header |
| `delivery` | Which tags are answered by their version, given what a caller calls and forwards |
| `sole_version` | The version that has all untagged traffic, whose tag passes any caller |
| `graphs` | The same for all steps of a graph |
| `direct_routes` | How pods reach the tags of a private service without a gateway |
"""
