args: [check, -f, input.yaml, --against, none, --setup, kserve, --fail-on, warning]
right: Istio drops every rule after a catch-all in one VirtualService, so elm gets no request. A warning names http[1].
exit: 1
contains: ['(warning|error) \[IC\d+\].*(http\[1\]|elm)']
lacks: []
