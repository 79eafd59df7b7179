args: [check, -f, repo, -R, --against, none, --setup, kserve]
right: The notice names the files with models first, or counts them.
exit: 0
contains: [churn|InferenceService|\b1 model]
