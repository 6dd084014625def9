/**
 * Releases up to 0.5.0 saved the host's first DNS server of that day, or a public server, as RECURSOR in compose/.env. Their hosts have no
 * volume host-dns, so this migration happens once.
 */
import type { Installation } from '../host/installation.ts'
import { answersDns, hostNameServers } from '../host/name-servers.ts'
import { say } from '../host/terminal.ts'
import { docker } from '../lib/command.ts'

export async function dropSavedRecursor(host: Installation): Promise<void> {
  const recursor = host.setting('RECURSOR')
  const volumes = recursor && docker`volume ls -q --filter label=com.docker.compose.project=${host.project}`.must()
  if (!volumes.includes('registry-data') || volumes.includes('host-dns')) return
  const first = hostNameServers(host).find((server) => recursor.includes(':') || !server.includes(':'))
  if (recursor !== first && recursor !== '2001:4860:4860::8888' && (await answersDns(recursor)))
    return say(
      `keeping RECURSOR=${recursor} in compose/.env, which is now the only upstream DNS server. Remove the setting to use this host's DNS servers instead`,
    )
  host.write({ RECURSOR: '' })
  say(
    `the agent now forwards other queries to this host's current DNS servers. To keep using only ${recursor}, set RECURSOR=${recursor} in compose/.env`,
  )
}
