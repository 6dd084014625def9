/** Are all members there, each with a name of its own, the same build and the same gossip keys? */
import type { KeyringShape } from '../../client/client.ts'
import { count } from '../../lib/counts.ts'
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
      return found.length > 0 ? found : [ok(`all members are alive (${answer.self.Stats.serf_lan?.members} in total)`)]
    }),
}

export function judgeKeys(pools: readonly Pick<KeyringShape, 'Keys' | 'NumNodes'>[]): Finding[] {
  const lacking = pools.flatMap(({ Keys, NumNodes }) =>
    Object.values(Keys)
      .filter((holders) => holders < NumNodes)
      .map((holders) => NumNodes - holders),
  )
  if (lacking.length === 0) return []
  return [
    {
      status: 'warning',
      text: `a gossip encryption key is missing on ${count(Math.max(...lacking), 'member')}`,
      advice:
        'Run "registry keyring -install=KEY" to install the key on all members, or "registry keyring -remove=KEY" if the key is no longer used.',
      command: 'registry keyring -list',
    },
  ]
}
