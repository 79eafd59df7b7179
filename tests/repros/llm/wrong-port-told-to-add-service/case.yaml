report: kserve/kserve#6728
kind: misleading-help
args: [explain, 'http://fir-kserve-workload-svc.lab.svc.cluster.local/v1/models', -f, input.yaml, --against, none, --kserve-release, '0.21']
today: '100% to port 80, then IC3307: the port "is not in the input", "the gateway returns 503", "add the Service".'
right: This is the address that KServe reports, but its Service has only port 8000, and no gateway is in the path. explain names port 8000.
control: For any port but 80, explain says "has no port 8080, only 8000".
exit: 0
contains: ['8000']
lacks: [add the Service]
