/** Are all members there, each with a name of its own, the same build and the same gossip keys? */
import type { KeyringShape } from '../../client/client.ts'
import { problemsAbout, withAgent } from './cluster-problems.ts'
import { type DoctorCheck, type Finding, ok } from './finding.ts'

export const membersCheck: DoctorCheck = {
  name: 'members',
  run: ({ agent, client }) =>
    withAgent({ agent }, async (answer) => {
      const isEncrypted = answer.self.Stats.serf_lan?.encrypted === 'true' && answer.self.Config.Server
      // A failure here is a problem of the leader, or of the token.
      const keys = isEncrypted ? await client.keyring.list({ localOnly: true }).catch(() => []) : []
      const found = [...problemsAbout('members', answer), ...judgeKeys(keys)]
      return found.length > 0 ? found : [ok(`every member is alive: ${answer.self.Stats.serf_lan?.members}`)]
    }),
}

export function judgeKeys(pools: readonly Pick<KeyringShape, 'Keys' | 'NumNodes'>[]): Finding[] {
  const lacking = pools.flatMap(({ Keys, NumNodes }) =>
    Object.values(Keys)
      .filter((count) => count < NumNodes)
      .map((count) => NumNodes - count),
  )
  if (lacking.length === 0) return []
  return [
    {
      status: 'warning',
      text: `${Math.max(...lacking)} members lack a gossip key that others have`,
      advice: 'registry keyring -install=KEY gives it to all, and -remove=KEY takes away one that is no longer used.',
      command: 'registry keyring -list',
    },
  ]
}
