# Debian's Python. As in the official image, pip may install globally.
FROM scratch
ADD debian.tar /
COPY registry.crt /usr/local/share/ca-certificates/
RUN update-ca-certificates && rm /usr/lib/python3.11/EXTERNALLY-MANAGED \
    && find /usr/lib/python3.11 -name '*.pyc' -delete
ENV PATH=/usr/local/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8
