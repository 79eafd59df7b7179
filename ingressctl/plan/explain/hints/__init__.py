"""Name the cause and the fix when a request does not get the answer that its sender expects.

`addressees` finds the service that the request is meant for. `private_services`, `tags`,
`unready_canaries` and `model_names` each know one cause, and `causes` asks them in turn.
`tag_components` covers the tags of a service that has a transformer or an explainer.
"""
