# Builds an image from the unpacked tarball, which contains this file: docker build -t store .
# The base image needs bash, glibc and a Java runtime of version 25 or newer.
ARG BASE=eclipse-temurin:25-jre
FROM ${BASE}

COPY . /opt/store

# The class archives are created now, because the root file system may be read-only later.
RUN ln -s /opt/store/bin/store /opt/store/bin/store-backup /usr/local/bin/ \
    && install -d -o 10001 -g 0 -m 0770 /var/lib/store \
    && store server prepare \
    && store --version

ENV STORE_CONFIG=/opt/store/conf/container.yaml
ENV STORE_HEAP_PERCENT=50

USER 10001
WORKDIR /var/lib/store
VOLUME /var/lib/store
EXPOSE 7400 7401 7402
ENTRYPOINT ["store"]
CMD ["server"]
