/** Recognizes databases and caches by their images and by their ports. Pure. */

interface Database {
  /** Matches the last part of an image's name, without the tag. Every port of such an image counts. */
  image: RegExp
  /** These ports of a container count in any image. */
  ports: readonly number[]
  /** Replaces the first of `ports` as the default port, if other programs also use that number. */
  imagePort?: number
}

const databases: readonly Database[] = [
  { image: /^(postgres|postgresql|postgis|pgvector|timescaledb(-ha)?)$/, ports: [5432] },
  { image: /^pgbouncer$/, ports: [6432] },
  { image: /^(mysql(-server)?|mariadb|percona(-server)?)$/, ports: [3306] },
  { image: /^(mongo|mongodb(-community-server)?)$/, ports: [27017] },
  { image: /^(redis(-stack(-server)?)?|valkey|keydb|dragonfly|redict)$/, ports: [6379, 26379] },
  { image: /^memcached$/, ports: [11211] },
  { image: /^(elasticsearch|opensearch)(-oss)?$/, ports: [9200] },
  { image: /^(cassandra|scylla)$/, ports: [9042] },
  { image: /^couchdb$/, ports: [5984] },
  { image: /^etcd$/, ports: [2379] },
  { image: /^azure-sql-edge$/, ports: [1433] },
  { image: /^oracle-(xe|free)$/, ports: [1521] },
  { image: /^cockroach$/, ports: [26257] },
  { image: /^neo4j$/, ports: [7687] },
  { image: /^qdrant$/, ports: [6333] },
  { image: /^influxdb$/, ports: [], imagePort: 8086 },
  { image: /^clickhouse(-server)?$/, ports: [], imagePort: 8123 },
]

/** These web applications use the port of Elasticsearch. */
const lookalikeImage = /^(ocis|opencloud)(-rolling)?$/

/** The command binds the server to loopback, or runs a client from the server's image. */
const localCommand = /\b(127\.0\.0\.1|localhost|psql|pg_dump(all)?|(mysql|mariadb-|mongo)dump|mongosh|\w+-cli)\b/

/** Such as `redis` for `docker.io/library/redis:8`. */
export const programNameOf = (image: string): string => image.replace(/@.*/, '').replace(/.*\//, '').replace(/:.*/, '')

const databaseIn = (image: string): Database | undefined =>
  databases.find((each) => each.image.test(programNameOf(image)))

export const isDatabasePort = (image: string, containerPort: number): boolean =>
  databaseIn(image) !== undefined ||
  (!lookalikeImage.test(programNameOf(image)) && databases.some(({ ports }) => ports.includes(containerPort)))

/** In the host's network, only the image tells of a database, which is assumed to listen on its default port. */
export function defaultDatabasePort(image: string, command: string): number | undefined {
  const database = databaseIn(image)
  return localCommand.test(command) && !command.includes('0.0.0.0')
    ? undefined
    : (database?.imagePort ?? database?.ports[0])
}
