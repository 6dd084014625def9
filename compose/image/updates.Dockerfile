# The base image with Debian's updates, which an upgrade builds as rollcall/base (scripts/installer/remote/image-updates.ts).
ARG ORIGIN
FROM ${ORIGIN}
# A hash of the mirror's package lists. A new value ends the use of the build cache.
ARG PACKAGE_LISTS
RUN set -e; \
    apt-get update --error-on=any; \
    DEBIAN_FRONTEND=noninteractive apt-get upgrade -y --with-new-pkgs --no-install-recommends -o Dpkg::Options::=--force-confold; \
    rm -rf /var/lib/apt/lists/*
