args: [explain, 'http://llm.example.com/ml/chat/v1/completions', -f, input.yaml, --against, none, --setup,
  kserve, --kserve-release, '0.17', -q, --exit-zero]
right: Before 0.18 a gateway reference has no sectionName. The API server drops or rejects it, so the
  model still answers over plain HTTP.
exit: 0
contains: [chat-inference-pool|0\.18]
