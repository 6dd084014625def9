/**
 * Adds the registry to the DNS servers in Docker's daemon.json, or removes it. The file is in the variable DAEMON_JSON, and the backup
 * from before the installation is in DAEMON_JSON_BACKUP. Imports only Node's modules, and has the exit statuses that common.sh lists.
 *
 * `add` prints the number of fallback servers and the new file. `remove` prints `backup` if the backup has the wanted settings, or else
 * the new file. Both print the reason for a refusal.
 */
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

const [, program, command, registry = '', recursor = '', ...hostServers] = process.argv
const { DAEMON_JSON: file = '', DAEMON_JSON_BACKUP: backup = '' } = process.env
try {
  if (program === '-' && command === 'add') {
    const settings = withRegistry(file, registry, recursor, hostServers)
    console.log(settings.dns.length - 1, JSON.stringify(settings, null, 2))
  } else if (program === '-') {
    const settings = withoutRegistry(file, backup, registry, hostServers)
    console.log(isDeepStrictEqual(settings, parse(backup)) ? 'backup' : JSON.stringify(settings, null, 2))
  }
} catch (error) {
  if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error
  console.log(error.message)
  process.exitCode = 20
}
