report: https://github.com/kserve/kserve/pull/5363
args: [explain, 'https://detect-predictor.vision.svc.cluster.local/v1/models/detect:predict', -f, input.yaml, --against, none,
  --setup, kserve, --kserve-release, 0.17.0, -q]
right: It says that the Service has no port 443, or serves no HTTPS.
exit: 0
contains: ['(?i)\b443\b|\bTLS\b|plain (HTTP|text)|no HTTPS']
lacks: []
