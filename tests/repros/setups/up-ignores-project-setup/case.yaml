report: tried as a new user would
kind: silent-misprediction
args: [up, -f, input.yaml, --dump]
today: 'setup: kserve is dropped without a word, and the notice says ''from the flags''. The tag header then works locally, but not on KServe
  alone.'
right: A notice says that the project's set-up is not used.
exit: 0
contains: ['(notice|warning)[^\n]*(\.ingressctl\.yaml|KServe alone)']
lacks: [from the flags]
