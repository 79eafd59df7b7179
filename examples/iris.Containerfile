# One version of the stand-in model, for docs/guides/rollouts.md.
FROM docker.io/library/python:3.14-slim
ARG VERSION=1
ENV VERSION=$VERSION LISTEN_ADDRESS=0.0.0.0 PORT=8080
COPY iris/iris_server.py /
USER 65532
# The arguments of the sklearn runtime, whose image this replaces, are ignored.
ENTRYPOINT ["sh", "-c", "exec python /iris_server.py $VERSION"]
