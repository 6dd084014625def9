/** The DNS settings of containers that have none of their own, from the host's resolv.conf. Pure. */
import { nameservers } from 'registry/resolv-conf'

export interface ResolverSettings {
  /** Name servers whose queries go to the listener. */
  servers: readonly string[]
  /** The host's other name servers, including those on loopback. */
  fallbacks: readonly string[]
  options: readonly string[]
  searchDomains: readonly string[]
}

export function readResolverSettings(text: string, registryAddress: string): ResolverSettings {
  const listed = nameservers(text).filter((address) => !address.includes(':') && !address.startsWith('127.'))
  // Servers that are listed after the registry answer only while the registry is down.
  const servers = [...new Set([registryAddress, ...(listed[0] === registryAddress ? [] : listed)])]
  const valuesOf = (key: string) =>
    [...text.matchAll(new RegExp(`^\\s*${key}[ \\t]+(.*)`, 'gm'))].flatMap(([, rest = '']) => rest.trim().split(/\s+/))
  const fallbacks = nameservers(text).filter((address) => !address.includes(':') && !servers.includes(address))
  return { servers, fallbacks, options: valuesOf('options'), searchDomains: valuesOf('search') }
}
