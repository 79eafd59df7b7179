kind: wrong-advice
args: [explain, 'http://api.example.org/', -X, POST, -f, input.yaml, --against, none]
right: HTTPRoute has no field retries, only retry, so this must not be advised.
exit: 0
contains: [oak\.lab]
lacks: [retries\.attempts]
