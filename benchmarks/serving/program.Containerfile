# One of Knative's programs, built from its source.
FROM scratch
COPY program /ko-app/program
USER 65532
ENTRYPOINT ["/ko-app/program"]
