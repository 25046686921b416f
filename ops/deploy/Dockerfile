# Build this image in an unpacked distribution:
#
#   docker build -f deploy/Dockerfile -t byssus:VERSION .
#
# BASE needs Java 17 or newer, glibc, libstdc++, sh, sed and grep.
ARG BASE=eclipse-temurin:17-jre
# JDK only prepares the files: its jar tool removes RocksDB's libraries for other systems.
ARG JDK=eclipse-temurin:17-jdk

FROM ${JDK} AS files
COPY . /distribution
RUN sh /distribution/deploy/copy-image-files /opt/byssus

FROM ${BASE}
COPY --from=files /opt/byssus /opt/byssus
ENV PATH=/opt/byssus:${PATH} HOME=/tmp
USER 10001:10001
WORKDIR /tmp
ENTRYPOINT ["byssus"]
CMD ["--help"]
