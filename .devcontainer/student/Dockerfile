# The container for students: the package raftlab, without the checkout and without any solution (docs/install.md).
# It builds the package for the processor that it is built on.
FROM debian:13 AS build
COPY . /raftlab
# A builder without BuildKit does not read Dockerfile.dockerignore, and copies the build of the host too.
RUN rm -rf /raftlab/build && /raftlab/lab package --without-staff

FROM debian:13
COPY --from=build /raftlab/build/packages /tmp/packages
# Classroom 50's runner calls curl, gh and git inside this image (docs/git.md).
RUN apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends /tmp/packages/raftlab_*.deb \
      ca-certificates curl gdb gh git less redis-tools \
 && rm -rf /tmp/packages /var/lib/apt/lists/*
RUN useradd --create-home --shell /bin/bash student
USER student
WORKDIR /home/student
