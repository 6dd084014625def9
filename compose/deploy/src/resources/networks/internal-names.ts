/**
 * Docker's fix for CVE-2024-29018 stops all DNS forwarding for a container whose networks are all internal, so that the container cannot
 * ask its gateway for the names of other hosts. Docker 26.1.3 forwards these queries again. Debian 12 has added only the first change to
 * Docker 20.10, without changing the version, so every older engine is suspect.
 */
import type { Host } from '../../engine/hosts.ts'
import type { Network } from './parts.ts'

const firstForwardingVersion = '26.1.3'

/** @param networks all networks of a container. @returns undefined if the container can resolve the names of other hosts */
export async function internalNamesWarning(host: Host, networks: readonly Network[]): Promise<string | undefined> {
  const spanning = networks.filter(({ isSpanning }) => isSpanning).map(({ name }) => name)
  if (spanning.length === 0 || !networks.every(({ parts }) => parts[0].details.Internal)) return undefined
  // The container must start even if this request fails.
  const version = (await host.engine.call<{ Version?: string }>('GET', '/version').catch(() => undefined))?.Version
  if (version === undefined || version.localeCompare(firstForwardingVersion, 'en', { numeric: true }) >= 0)
    return undefined
  return `Warning: with Docker ${version} on ${host.name}, containers that have only internal networks (${spanning.join(', ')}) may be unable to resolve replicas, and services on other hosts. Install Docker ${firstForwardingVersion} or newer, or add these containers to a network that is not internal.`
}
