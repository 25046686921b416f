# Build this image in an unpacked distribution:
#
#   docker build -f deploy/Dockerfile -t byssus:VERSION .

# A JDK, because the JRE lacks jcmd. The digest is that of the index for all platforms.
ARG TEMURIN=eclipse-temurin:25.0.5.1_2-jdk-noble@sha256:c7eef3dfeb81468533ea48c67bddaa8c7ca916454259e4d0d734d12bcff8e125
# BASE needs Java 25 or newer, glibc, libstdc++, sh, sed, grep, find and coreutils.
ARG BASE=${TEMURIN}
# JDK only prepares the files: its jar tool removes RocksDB's libraries for other systems.
ARG JDK=${TEMURIN}

FROM ${JDK} AS files
COPY . /distribution
RUN sh /distribution/deploy/copy-image-files /opt/byssus

FROM ${BASE}
COPY --from=files /opt/byssus /opt/byssus
# The class-data archive is valid only for this JVM and these paths. Containers never create one.
RUN BYSSUS_CLASS_DATA=foreground /opt/byssus/byssus --version
ENV PATH=/opt/byssus:${PATH} HOME=/tmp BYSSUS_CLASS_DATA=never
USER 10001:10001
WORKDIR /tmp
ENTRYPOINT ["byssus"]
CMD ["--help"]
