/** Guesses the role of a service from the names of its image and of the service. Only advice may depend on the guess. Pure. */
import type { ComposeService } from 'rollcall-core/model/placement/compose-project'

export type ServiceRole =
  /** A Traefik of the project. Rollcall's Traefik can replace that service. */
  | 'traefik'
  /** A proxy that obtains certificates, and redirects to HTTPS, by default. */
  | 'caddy'
  /** Another web server or reverse proxy. */
  | 'proxy'
  /** Has web pages for the administrator. */
  | 'tool'
  /** Never a site, although some of these programs speak HTTP. */
  | 'backend'
  | 'application'

const anyOf = (names: string): RegExp => new RegExp(`^(${names.trim().split(/\s+/).join('|')})$`)

/** The first matching pattern applies. */
const rolePatterns: [ServiceRole, RegExp][] = [
  ['traefik', anyOf('traefik')],
  ['caddy', anyOf('caddy caddy-.*')],
  [
    'backend',
    anyOf(`
      db database .*[-_]db postgres postgresql postgis pgvector timescaledb pgbouncer mysql mysql-server mariadb percona mongo mongodb
      couchdb clickhouse-server redis valkey keydb memcached elasticsearch opensearch meilisearch typesense solr qdrant kafka zookeeper
      etcd nats logstash loki promtail tika gotenberg chrome chromium .*socket-proxy .*[-_]exporter`),
  ],
  ['proxy', anyOf('nginx nginx-unprivileged nginx-proxy openresty httpd haproxy envoy varnish proxy reverse-proxy')],
  [
    'tool',
    anyOf(`
      adminer phpmyadmin pgadmin4? pgweb mongo-express redis-commander redisinsight redis-stack kibana flower rabbitmq minio influxdb
      mailhog mailpit maildev mailcatcher prometheus alertmanager pushgateway cadvisor portainer.* dozzle`),
  ],
]

/** Such as `nginx` for `docker.io/library/nginx:1.29`. Empty without an image. */
export const programOf = ({ image = '' }: ComposeService): string => image.replace(/.*\//, '').replace(/[:@].*/, '')

/** The service's name counts if the image's name says nothing, as with an image that the project builds. */
export function roleOf(name: string, service: ComposeService): ServiceRole {
  const roleNamed = (text: string): ServiceRole | undefined =>
    rolePatterns.find(([, pattern]) => pattern.test(text.toLowerCase()))?.[0]
  return roleNamed(programOf(service)) ?? roleNamed(name) ?? 'application'
}
