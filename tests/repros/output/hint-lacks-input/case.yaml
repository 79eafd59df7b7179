args: [check, -f, input.yaml, --against, none, --setup, kserve]
right: A printed describe command names the input, or the line says to give it the same input.
exit: 0
lacks: ['(?m)^(?!.*(input\.yaml|same))[^\n]*ingressctl describe']
