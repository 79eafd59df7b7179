report: a trial beside KServe 0.17.1 on 0.8.0, reduced
kind: surprising-scope
args: [check, -n, apair, --against, input.yaml, --exit-zero]
today: With -n, as the tutorial types it, check also reports another namespace's service. probe -n does not.
right: Only the findings about apair are listed.
exit: 0
contains: [apair/iris]
lacks: [anever/iris]
