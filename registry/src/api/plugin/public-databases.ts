/**
 * Decides which ports belong to a database or cache, and which of those ports the internet may reach. The starter, the agent and the
 * plugin share these rules. None of them can see a firewall. Pure.
 */
import { isPublicAddress, isWildcard } from '../../lib/ip.ts'
import { publicDatabaseKind } from '../notices.ts'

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

/** The command binds the server to loopback, or runs a client from the server's image. */
const localCommand = /\b(127\.0\.0\.1|localhost|psql|pg_dump(all)?|(mysql|mariadb-|mongo)dump|mongosh|\w+-cli)\b/

interface HostPort {
  /** The host's address to which the port is bound; '' for all addresses. */
  address: string
  /** A number or a range; '' if Docker chooses the port. */
  hostPort: string
  containerPort: number
  protocol: string
}

export interface DatabasePort extends HostPort {
  usesHostNetwork: boolean
}

interface Program {
  image: string
  command: string
  usesHostNetwork: boolean
  publishedPorts: readonly HostPort[]
}

/** In the host's network, only the image tells of a database, which is assumed to listen on its default port. */
export function databasePortsOf({ image, command, usesHostNetwork, publishedPorts }: Program): DatabasePort[] {
  const name = image.replace(/@.*/, '').replace(/.*\//, '').replace(/:.*/, '')
  const database = databases.find((each) => each.image.test(name))
  if (!usesHostNetwork)
    return publishedPorts
      .filter(({ containerPort }) => database || databases.some(({ ports }) => ports.includes(containerPort)))
      .map((port) => ({ ...port, usesHostNetwork }))
  const port = database?.imagePort ?? database?.ports[0]
  if (port === undefined || localCommand.test(command)) return []
  return [{ address: '', hostPort: `${port}`, containerPort: port, protocol: 'tcp', usesHostNetwork }]
}

/** A row of Docker's `GET /containers/json`. */
export interface ListedContainer {
  Names: string[]
  Image?: string
  Command?: string
  HostConfig?: { NetworkMode?: string }
  Ports: { IP?: string; PrivatePort: number; PublicPort?: number; Type?: string }[] | null
}

/** Docker lists a port once for IPv4, and once for IPv6. */
export function listedDatabasePorts({ Image = '', Command = '', HostConfig, Ports }: ListedContainer): DatabasePort[] {
  const publishedPorts = (Ports ?? []).flatMap(({ IP = '', PrivatePort, PublicPort, Type = 'tcp' }) =>
    PublicPort ? { address: IP, hostPort: `${PublicPort}`, containerPort: PrivatePort, protocol: Type } : [],
  )
  const usesHostNetwork = HostConfig?.NetworkMode === 'host'
  return databasePortsOf({ image: Image, command: Command, usesHostNetwork, publishedPorts })
}

/**
 * Whether a port that is bound to this address answers at a public address. A server with a public IPv4 address is assumed to have IPv6.
 * @param hostAddresses the addresses at which the host is known to be reachable, also through NAT
 */
export function isPublicPort({ address }: Pick<HostPort, 'address'>, hostAddresses: readonly string[]): boolean {
  if (address !== '' && !isWildcard(address)) return isPublicAddress(address)
  return hostAddresses.some((each) => isPublicAddress(each) && !(address === '0.0.0.0' && each.includes(':')))
}

export interface PublicDatabase extends Pick<DatabasePort, 'hostPort' | 'containerPort' | 'usesHostNetwork'> {
  /** Whether the label `rollcall.publish` makes the port answer on every host. */
  isOnEveryHost?: boolean
}

/** Begins the IDs of the warnings about this container in the cluster's status. The host's port follows. */
export const publicDatabaseIdPrefix = (host: string, container: string): string =>
  `${publicDatabaseKind}/hosts/${encodeURIComponent(host)}/${container}:`

/** A sentence without a full stop. */
export function publicDatabaseTitle(
  container: string,
  host: string,
  { hostPort, containerPort, usesHostNetwork }: PublicDatabase,
): string {
  return `${container} on ${host} ${usesHostNetwork ? 'opens' : 'publishes'} the database port ${hostPort || containerPort} on a public address`
}

/** The consequence and the remedy, in parts. @param code marks the text that the user has to type */
export function publicDatabaseAdvice<Code>(
  { hostPort, containerPort, usesHostNetwork, isOnEveryHost }: PublicDatabase,
  code: (text: string) => Code,
): (string | Code)[] {
  if (usesHostNetwork)
    return [
      'Unless a firewall blocks the port, anyone on the internet can connect. Remove ',
      code('network_mode: host'),
      ' from the service, or let the database listen only on 127.0.0.1.',
    ]
  const port = /^\d+$/.test(hostPort) ? hostPort : containerPort
  return [
    "Unless your provider's firewall blocks the port, anyone on the internet can connect: Docker's published ports bypass ufw. ",
    ...(isOnEveryHost
      ? ['The label ', code('rollcall.publish'), ' opens the port on every host; remove the port there. ']
      : []),
    "The project's services reach the database without a published port, so remove the port from ",
    code('ports'),
    ', or write ',
    code('ports: !reset []'),
    ' in an override file. To connect from your machine, write ',
    code(`ports: !override ['127.0.0.1:${port}:${containerPort}']`),
    ' instead, and open a tunnel with ',
    code(`ssh -L ${port}:127.0.0.1:${port} USER@HOST`),
    '.',
  ]
}
