report: found in 0.8.0
kind: wrong-answer
args: [preview, -f, input.yaml, --against, deployed.yaml, -o, human, --setup, kserve]
today: All traffic is shown moving to revision 00002, above an error that says it is never deployed.
right: Traffic stays on the first revision, since the same output says that Knative refuses the edit.
exit: 1
contains: [IC3608]
lacks: [00002\s+0%\s*->\s*100%]
