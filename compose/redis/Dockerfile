# rollcall/redis: Debian's own Redis, for the demo and the tests where no image registry can be reached.
# scripts/images.sh --redis builds it; redis.tar.gz comes from scripts/base-image.sh. Elsewhere use any Redis image.
ARG NODE_IMAGE=node:26-bookworm-slim
FROM ${NODE_IMAGE}
LABEL org.opencontainers.image.title="rollcall/redis" org.opencontainers.image.description="Debian's Redis server"
ADD redis.tar.gz /
RUN mkdir /data && chown 10001:10001 /data
WORKDIR /data
EXPOSE 6379
USER 10001:10001
# Docker runs the first check after one interval. Until then DNS does not return the service, so keep the interval short.
HEALTHCHECK --interval=2s --timeout=3s CMD ["redis-cli", "ping"]
CMD ["redis-server", "--bind", "0.0.0.0", "--protected-mode", "no", "--dir", "/data"]
