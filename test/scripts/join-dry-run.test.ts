/** With --dry-run, the scripts list their steps, and only read from Docker. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { JoinStandIn, settings } from './join-stand-in.ts'

describe('--dry-run', () => {
  const host = new JoinStandIn()
  const answers = `*) echo "$*" >>"$TMPDIR/calls" ;;& "ps -aq"*) echo c1 ;; *"{{.Config.Image}}"*) echo c1 registry rollcall/registry ;;`
  for (const [script, words, step] of [
    ['join.sh', '--secure --network --with traefik', 'Start Traefik'],
    ['join.sh', '--no-network', 'Remove the private network'],
    ['upgrade.sh', '--back', 'Replace the agent'],
    ['leave.sh', '--yes --purge', 'Leave the cluster'],
  ] as const)
    it(`keeps ${script} ${words} from changing anything`, () => {
      const { code, output, file } = host.run({ script, words: `--dry-run ${words}`, file: settings, answers })
      assert.deepEqual([code, file], [0, settings], output)
      assertMentions(output, step)
      assert.doesNotMatch(
        readFileSync(host.path('calls'), 'utf8'),
        /^((compose|volume|image|network) )?(up|rm|rmi|stop|start|create|tag|load|build|update) | leave$/m,
      )
    })

  it("continues with an installed email address that Let's Encrypt refuses, also on a further host", () => {
    const installed = { words: '--dry-run', file: `${settings}TRAEFIK=yes\nACME_EMAIL=you@example.com\n` }
    const words = '--dry-run --with traefik --https you@example.com'
    for (const options of [installed, { words, file: settings, environment: { JOIN_OVER_SSH: 'yes' } }]) {
      const { code, output } = host.run({ ...options, answers })
      assert.equal(code, 0, output)
      assertMentions(output, 'warning', 'you@example.com', 'Start Traefik')
    }
  })
})
