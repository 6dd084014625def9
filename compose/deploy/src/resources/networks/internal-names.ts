/**
 * Lets a container whose networks are all internal resolve the containers of other hosts, on engines before Docker 26.1.3.
 *
 * With the fix for CVE-2024-29018, these engines answer SERVFAIL instead of forwarding a query to the gateway. Debian 12 has added that fix
 * to Docker 20.10 without changing the version, so every older engine is treated alike. Before Docker 26, an IPv6 name server stays in the
 * container's resolv.conf, after Docker's own resolver. The gateway's IPv4-mapped address (RFC 4291, section 2.5.5.2) therefore makes the
 * container ask the gateway directly, over IPv4. The gateway resolves no outside names for such a container.
 */
import type { Host } from 'rollcall-core/engine/hosts'
import type { ContainerDetails } from 'rollcall-core/model/docker-shapes'
import type { Network } from './parts.ts'

const firstForwardingVersion = '26.1.3'
/** From this version, an IPv6 name server is not known to stay in the container's resolv.conf. */
const firstVersionWithoutWorkaround = '26'
const mappedPrefix = '::ffff:'

/** The name servers to add to a new container. @param networks all networks of the container */
export async function directNameservers(host: Host, networks: readonly Network[], gateway: string): Promise<string[]> {
  if (!networks.every(isInternal) || !canAskDirectly(await dockerVersionOf(host), networks)) return []
  // Docker does not recognize the notation with dots in resolv.conf.
  const bytes = Buffer.from(gateway.split('.').map(Number))
  return [`${mappedPrefix}${bytes.readUInt16BE(0).toString(16)}:${bytes.readUInt16BE(2).toString(16)}`]
}

/** @param networks all networks of the container. @returns undefined if the container can resolve the names of other hosts */
export async function internalNamesWarning(
  host: Host,
  container: ContainerDetails,
  networks: readonly Network[],
): Promise<string | undefined> {
  const spanning = networks.filter(({ isSpanning }) => isSpanning).map(({ name }) => name)
  if (spanning.length === 0 || !networks.every(isInternal)) return undefined
  // The container must start even if this request fails.
  const version = await dockerVersionOf(host).catch(() => undefined)
  if (!isBefore(version, firstForwardingVersion)) return undefined
  const hasWorkaround = canAskDirectly(version, networks)
  if (hasWorkaround && container.HostConfig.Dns?.some((server) => server.startsWith(mappedPrefix))) return undefined
  const advice = hasWorkaround
    ? 'Recreate these containers with "docker rollcall compose up -d --force-recreate SERVICE".'
    : `Install Docker ${firstForwardingVersion} or newer, or add these containers to a network that is not internal.`
  return `Warning: with Docker ${version} on ${host.name}, containers that have only internal networks (${spanning.join(', ')}) may be unable to resolve replicas, and services on other hosts. ${advice}`
}

/** musl asks all name servers at once and takes the first answer, so the gateway must know every name that Docker knows. */
function canAskDirectly(version: string | undefined, networks: readonly Network[]): boolean {
  return isBefore(version, firstVersionWithoutWorkaround) && networks.every(({ isSpanning }) => isSpanning)
}

function isInternal({ parts }: Network): boolean {
  return parts[0].details.Internal === true
}

async function dockerVersionOf({ engine }: Host): Promise<string | undefined> {
  return (await engine.call<{ Version?: string }>('GET', '/version')).Version
}

function isBefore(version: string | undefined, other: string): boolean {
  return version !== undefined && version.localeCompare(other, 'en', { numeric: true }) < 0
}
