args: [check, -f, input.yaml, --against, none, --setup, kserve, --fail-on, warning]
right: A warning says that the request fails, and advises the in-cluster host.
exit: 1
contains: [api\.example\.org|VirtualService team/api, 404|no (rule|route)]
lacks: []
