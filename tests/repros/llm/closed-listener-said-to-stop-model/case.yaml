args: [preview, -f, input.yaml, --against, before.yaml, --setup, kserve, -o, human, -q]
right: Only plain HTTP stops. The model still answers at that gateway over HTTPS, so the line names the
  scheme or the listener.
exit: 1
contains: [stops answering]
lacks: [model chat at gateway edge/shared\s+stops answering]
