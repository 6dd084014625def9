/** Removes the addresses of former members from this host's JOIN_IP. The agent's container keeps the old value until it is replaced. */
import { checkJoinIp } from '../lib/join-ip.ts'
import type { Ask } from '../lib/questions.ts'
import { askCluster } from './agent.ts'
import { permits } from './files.ts'
import type { Installation } from './installation.ts'
import { sayDetail } from './terminal.ts'

/** @param removed the names of hosts that have just been removed */
export async function correctOwnJoinIp(host: Installation, removed: readonly string[]): Promise<void> {
  if (!permits(host.envPath, 'W_OK')) return
  const ask: Ask = (question, args) => askCluster(host.agent, question, args)
  const check = await checkJoinIp(ask, host.file.values, removed)
  if (check.state !== 'outdated') return
  const former = host.setting('JOIN_IP')
  host.write({ JOIN_IP: check.joinIp })
  sayDetail(
    `wrote compose/.env: JOIN_IP=${check.joinIp}, because the previous value (${former}) had an address of no current member`,
  )
}
