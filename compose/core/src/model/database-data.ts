/** Recognizes the data directories of common databases, by the image and the path in the container. Does not recognize embedded databases such as SQLite. Pure. */
import { posix } from 'node:path'
import { programNameOf } from 'registry/database-ports'
import type { ComposeService } from './placement/compose-project.ts'
import { contains } from './placement/project-data.ts'

interface Database {
  name: string
  /** Matches the last part of an image's name, without the tag. */
  image: RegExp
  /** These directories hold the database's data in any image. */
  paths: string[]
  /** Other programs use these directories too, so they count only with a matching image. */
  imagePaths?: string[]
  /** The environment variables that name a data directory, in any image. */
  variables?: string[]
  /** The options of the command that name a data directory, with a matching image. */
  options?: string[]
}

const databases: Database[] = [
  {
    name: 'PostgreSQL',
    image: /postgres|postgis|pgvecto|timescale|vchord|paradedb|pgautoupgrade|citus|spilo|patroni/,
    paths: ['/var/lib/postgresql', '/var/lib/pgsql', '/bitnami/postgresql', '/home/postgres/pgdata', '/pgdata'],
    variables: ['PGDATA', 'POSTGRES_INITDB_WALDIR', 'POSTGRESQL_DATA_DIR'],
    options: ['-D', 'data_directory'],
  },
  {
    name: 'MySQL or MariaDB',
    image: /mysql|mariadb|^percona(-server|-xtradb-cluster)?$/,
    paths: ['/var/lib/mysql', '/bitnami/mysql', '/bitnami/mariadb'],
    imagePaths: ['/config/databases'],
    options: ['--datadir'],
  },
  {
    name: 'MongoDB',
    image: /mongo/,
    paths: ['/var/lib/mongodb', '/bitnami/mongodb', '/data/configdb'],
    imagePaths: ['/data/db'],
    options: ['--dbpath'],
  },
  {
    name: 'Redis or Valkey',
    image: /^(redis(-stack(-server)?)?|valkey(-bundle)?|keydb|dragonfly|redict)$/,
    paths: ['/var/lib/redis', '/var/lib/valkey', '/bitnami/redis', '/bitnami/valkey'],
    imagePaths: ['/data'],
    options: ['--dir'],
  },
  {
    name: 'Elasticsearch or OpenSearch',
    image: /^(elasticsearch|opensearch)(-oss)?$/,
    paths: [
      '/usr/share/elasticsearch/data',
      '/usr/share/opensearch/data',
      '/var/lib/elasticsearch',
      '/bitnami/elasticsearch',
      '/bitnami/opensearch',
    ],
  },
  { name: 'ClickHouse', image: /clickhouse/, paths: ['/var/lib/clickhouse', '/bitnami/clickhouse'] },
  {
    name: 'InfluxDB',
    image: /influxdb/,
    paths: ['/var/lib/influxdb', '/var/lib/influxdb2', '/var/lib/influxdb3', '/bitnami/influxdb'],
    options: ['--data-dir'],
  },
  {
    name: 'etcd',
    image: /^etcd$/,
    paths: ['/var/lib/etcd', '/etcd-data', '/bitnami/etcd'],
    variables: ['ETCD_DATA_DIR'],
    options: ['--data-dir'],
  },
  { name: 'RabbitMQ', image: /rabbitmq/, paths: ['/var/lib/rabbitmq', '/bitnami/rabbitmq'] },
  { name: 'Kafka', image: /kafka|redpanda/, paths: ['/var/lib/kafka', '/var/lib/redpanda', '/bitnami/kafka'] },
  { name: 'SQL Server', image: /mssql|azure-sql-edge/, paths: ['/var/opt/mssql'] },
  { name: 'Oracle Database', image: /^oracle-(xe|free)$/, paths: ['/opt/oracle/oradata'] },
  {
    name: 'Cassandra or ScyllaDB',
    image: /cassandra|scylla/,
    paths: ['/var/lib/cassandra', '/var/lib/scylla', '/bitnami/cassandra'],
  },
  { name: 'CockroachDB', image: /^cockroach$/, paths: ['/cockroach/cockroach-data'] },
  { name: 'CouchDB', image: /couchdb/, paths: ['/opt/couchdb/data', '/bitnami/couchdb'] },
  { name: 'Neo4j', image: /^neo4j$/, paths: ['/var/lib/neo4j/data', '/bitnami/neo4j'], imagePaths: ['/data'] },
  { name: 'Meilisearch', image: /^meilisearch$/, paths: ['/meili_data'] },
  { name: 'Qdrant', image: /^qdrant$/, paths: ['/qdrant/storage'] },
  {
    name: 'Prometheus',
    image: /^prometheus$/,
    paths: [],
    imagePaths: ['/prometheus'],
    options: ['--storage.tsdb.path'],
  },
]

/** Directories such as `/var/lib/postgresql/backups` hold files that the database has finished writing. */
const dumpDirectory = /^[^/]*(backup|dump|archive|snapshot|import|export)/i

/** The name of the database that keeps its data at, in or below this path of the service's container. */
export function databaseAt(service: ComposeService, target: string): string | undefined {
  const image = programNameOf(service.image ?? '')
  const mounted = posix.resolve('/', target)
  const isInside = (path: string): boolean =>
    contains(path, mounted) && !dumpDirectory.test(posix.relative(path, mounted))
  const isAround = (path: string): boolean => contains(mounted, path) && !hasCloserMount(service, mounted, path)
  return databases.find((database) => {
    const { paths, imagePaths = [], variables = [], options = [] } = database
    const configured = variables.flatMap((name) => service.environment?.[name] ?? []).filter(posix.isAbsolute)
    if (!database.image.test(image))
      return paths.some(isInside) || configured.some((path) => isInside(path) || isAround(path))
    const all = [...paths, ...imagePaths, ...configured, ...pathsOfOptions(service, options)]
    return all.some((path) => isInside(path) || isAround(path))
  })?.name
}

/** Whether another mount hides the path from the mount at `mounted`. */
const hasCloserMount = ({ volumes = [] }: ComposeService, mounted: string, path: string): boolean =>
  volumes.some(({ target }) => contains(target, path) && !contains(target, mounted))

export function pathsOfOptions({ command }: ComposeService, options: readonly string[]): string[] {
  const words = (command ?? []).flatMap((word) => word.split(/[\s=]+/))
  return words.filter((word, at) => posix.isAbsolute(word) && options.includes(words[at - 1] ?? ''))
}
