/** Adds the agent to the DNS servers in the text of Docker's daemon.json, or removes it. A refusal is a SyntaxError or a RangeError. */
import { isDeepStrictEqual } from 'node:util'

type Settings = { dns?: string[] }

const fallbackServers = (hostServers: string[]): string[] => hostServers.slice(0, 2)
const otherServers = ({ dns }: Settings, registry: string): string[] => (dns ?? []).filter((each) => each !== registry)

/** The fallback servers answer while the registry is down. They are the servers of the file, or else the servers of the host. */
export function withRegistry(
  file: string,
  registry: string,
  recursor: string,
  hostServers: string[],
): { dns: string[] } {
  const settings = parse(file)
  const present = otherServers(settings, registry)
  if (recursor === '' && present.some((each) => !hostServers.includes(each))) {
    throw new RangeError(
      `containers currently use the DNS servers ${present.join(', ')}, but the agent would forward their queries to other servers. To keep the current servers, set RECURSOR=${present} in compose/.env. To use this host's DNS servers instead, remove "dns" from this file. Then run this script again`,
    )
  }
  return { ...settings, dns: [registry, ...(present.length > 0 ? present : fallbackServers(hostServers))] }
}

/** Also removes the fallback servers that `withRegistry` has added, unless the user has changed the list since. */
export function withoutRegistry(file: string, backup: string, registry: string, hostServers: string[]): Settings {
  const settings = parse(file)
  const dns = otherServers(settings, registry)
  const wereAdded =
    otherServers(parse(backup), registry).length === 0 && isDeepStrictEqual(dns, fallbackServers(hostServers))
  if (dns.length > 0 && !wereAdded) return { ...settings, dns }
  const { dns: _, ...rest } = settings
  return rest
}

function parseJson(file: string): Settings | null {
  try {
    // `trim` also removes a byte order mark.
    return JSON.parse(file.trim() || '{}')
  } catch (error) {
    // Node's message may quote the file, which may contain passwords.
    const place = / \(line \d+ column \d+\)$/.exec((error as Error).message)?.[0] ?? ''
    throw new SyntaxError(`the file is not valid JSON${place}; check it for comments and trailing commas`)
  }
}

function parse(file: string): Settings {
  const settings = parseJson(file)
  if (settings?.constructor !== Object || !Array.isArray(settings.dns ?? [])) {
    throw new SyntaxError('expected a JSON object in which "dns" is an array')
  }
  return settings
}

/** The text for `withoutRegistry`. That is the backup itself if the backup has these settings. */
export function restoredText(file: string, backup: string, registry: string, hostServers: string[]): string {
  const settings = withoutRegistry(file, backup, registry, hostServers)
  return isDeepStrictEqual(settings, parse(backup)) ? backup : `${JSON.stringify(settings, null, 2)}\n`
}
