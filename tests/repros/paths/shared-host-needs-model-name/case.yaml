args: [explain, 'http://models.example.org/home', -f, input.yaml, --against, none, --setup, kserve]
right: 404. The model's VirtualService declares the shared host, so the portal's wildcard no longer applies to it.
exit: 0
contains: ['404']
lacks: ['100 ?%\s+portal']
