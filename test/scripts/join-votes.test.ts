/** The options --no-vote and --vote of scripts/join.sh. */
import assert from 'node:assert/strict'
import type { QuorumChange } from '../../scripts/installer/lib/questions.ts'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { agentSays, JoinStandIn, linesWith, settings } from './join-stand-in.ts'

describe('scripts/join.sh --no-vote', () => {
  const host = new JoinStandIn()
  /** The host has an agent and its data. */
  const member = `"ps -aq"*service=registry*) echo c1 ;; "volume ls"*) echo rollcall ;;
    *Config.Image*) echo rollcall/registry ;;`

  it('is kept by later runs, until --vote', () => {
    const { code, output, values } = host.run({ words: '--no-vote 10.0.78.9' })
    assert.deepEqual([code, values.READ_REPLICA], [0, 'yes'], output)
    matchSnapshot(linesWith(output, 'Voters'))
    assert.equal(host.run().values.READ_REPLICA, 'yes')
    assert.ok(!host.run({ words: '--vote' }).values.READ_REPLICA)
  })

  it('is refused on the first host of a new cluster, together with --vote, and with a bad setting', () => {
    const results = [host.run({ words: '--no-vote' }), host.run({ words: '--vote 10.0.78.9 --no-vote' })]
    for (const { code, file } of results) assert.deepEqual([code, file], [1, undefined])
    const badSetting = host.run({ file: `${settings}READ_REPLICA=true\n` })
    assert.equal(badSetting.code, 1)
    matchSnapshot([...results, badSetting].map(({ errors }) => errors.trim()))
  })

  it('changes an existing member only if the cluster can do without its vote', () => {
    const run = (answer: QuorumChange) =>
      host.run({ file: settings, words: '--no-vote', answers: `${agentSays('demotion-risk', answer)} ${member}` })
    host.program('scripts/upgrade.sh', '#!/bin/sh\necho RESTART')
    const refused = run({ ok: false, obstacle: 'REASON' })
    assert.deepEqual([refused.code, refused.file], [1, settings])
    assertMentions(refused.errors, 'REASON')
    const { code, output, values } = run({ ok: true, effect: 'EFFECT' })
    assert.deepEqual([code, values.READ_REPLICA], [0, 'yes'], output)
    assertMentions(output, 'EFFECT', 'RESTART')
  })

  it('is recommended from the sixth voter on', () => {
    const output = (voters: number) =>
      host.run({ words: '10.0.78.9', answers: agentSays('await-votes', { ok: true, voters }) }).output
    assert.doesNotMatch(output(5), /--no-vote/)
    matchSnapshot(linesWith(output(6), '--no-vote'))
  })
})
