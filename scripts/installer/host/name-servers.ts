/** The DNS servers of this host and of its agent (decision 31). */
import { probe } from './agent.ts'
import { textOf } from './files.ts'
import type { Installation } from './installation.ts'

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
