/**
 * Makes the registry the first DNS server in Docker's daemon.json, which is in the variable DAEMON_JSON. Prints the number of fallback
 * servers and the new file, or the reason for a refusal. Imports nothing, and has the exit statuses that common.sh lists.
 */

/** The fallback servers answer while the registry is down. They are the servers of the file, or else the servers of the host. */
export function withRegistry(
  file: string,
  registry: string,
  recursor: string,
  hostServers: string[],
): { dns: string[] } {
  // `trim` also removes a byte order mark.
  const settings = JSON.parse(file.trim() || '{}')
  if (settings?.constructor !== Object || !Array.isArray(settings.dns ?? [])) {
    throw new SyntaxError('expected a JSON object in which "dns" is an array')
  }
  const present: string[] = (settings.dns ?? []).filter((each: string) => each !== registry)
  if (recursor === '' && present.some((each) => !hostServers.includes(each))) {
    throw new RangeError(
      `containers currently use the DNS servers ${present.join(', ')}, but the agent would forward their queries to other servers. To keep the current servers, set RECURSOR=${present} in compose/.env. To use this host's DNS servers instead, remove "dns" from this file. Then run this script again`,
    )
  }
  return { ...settings, dns: [registry, ...(present.length > 0 ? present : hostServers.slice(0, 2))] }
}

const [, file, registry = '', recursor = '', ...hostServers] = process.argv
try {
  const settings = file === '-' && withRegistry(process.env.DAEMON_JSON ?? '', registry, recursor, hostServers)
  if (settings) console.log(settings.dns.length - 1, JSON.stringify(settings, null, 2))
} catch (error) {
  if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error
  console.log(error.message)
  process.exitCode = 20
}
