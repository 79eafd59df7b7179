args: [check, -f, input.yaml, --against, none, --setup, kserve, --exit-zero]
right: The policy asks for no credentials. If a denial is reported, it names the denied host, oak-predictor.lab.example.com.
exit: 0
contains: []
lacks: ['warning \[IC3309\](?!.*oak-predictor\.lab)', send the credentials]
