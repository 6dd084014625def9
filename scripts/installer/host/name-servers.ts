/** The DNS servers of this host and of its agent (decision 31). */
import { docker } from '../lib/command.ts'
import { probe } from './agent.ts'
import { textOf } from './files.ts'
import type { Installation } from './installation.ts'
import { say } from './terminal.ts'

/** The servers that containers can reach, other than the agent. */
export function hostNameServers({ dnsBind }: Installation): string[] {
  const text = `${textOf('/etc/resolv.conf')}\n${textOf('/run/systemd/resolve/resolv.conf')}`
  const servers = new Set(text.match(/(?<=^[ \t]*nameserver[ \t]+)\S+/gm))
  return [...servers].filter((server) => !/^(127\.|::1$|fe80:)/.test(server) && server !== dnsBind)
}

export const answersDns = async (server: string, name = '.', network = 'host'): Promise<boolean> =>
  (await probe({ image: 'registrator', network }, 'dns-answers', {
    server,
    name,
    type: 'NS',
    timeoutMs: 1500,
    tries: 2,
  })) !== false

/**
 * Releases up to 0.5.0 saved the host's first server of that day, or a public server. Their hosts have no volume host-dns, so this
 * happens once. Their images use FORMER_RECURSOR after a rollback.
 */
export async function dropSavedRecursor(host: Installation): Promise<void> {
  const recursor = host.setting('RECURSOR')
  const volumes = recursor && docker`volume ls -q --filter label=com.docker.compose.project=${host.project}`.must()
  if (!volumes.includes('registry-data') || volumes.includes('host-dns')) return
  const first = hostNameServers(host).find((server) => recursor.includes(':') || !server.includes(':'))
  if (recursor !== first && recursor !== '2001:4860:4860::8888' && (await answersDns(recursor)))
    return say(
      `keeping RECURSOR=${recursor} in compose/.env, which is now the only upstream DNS server. Remove the setting to use this host's DNS servers instead`,
    )
  host.write({ RECURSOR: '', FORMER_RECURSOR: recursor })
  say(
    `the agent now forwards other queries to this host's current DNS servers. To keep using only ${recursor}, set RECURSOR=${recursor} in compose/.env`,
  )
}
