# Knative's queue-proxy, built from its source.
FROM scratch
COPY queue /ko-app/queue
USER 65532
ENTRYPOINT ["/ko-app/queue"]
