args: [describe, llmisvc/chat, -n, ml, -f, input.yaml, --against, none, --setup, kserve, -q]
right: The list has a path below /ml/chat.
exit: 0
contains: ['From outside the cluster:\n(  .*\n)*?  http://llm\.example\.com/ml/chat']
