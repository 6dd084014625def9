/** How scripts/join.sh removes the container of the private network. */
import assert from 'node:assert/strict'
import { readFileSync, rmSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { JoinStandIn, linesWith, settings } from './join-stand-in.ts'

describe('scripts/join.sh on a host of the private network', () => {
  const host = new JoinStandIn()
  const file = `${settings}COMPOSE_FILE=compose.yml:network.yml\n`
  const running = `"ps -aq"*service=network*) [[ -e $0.removed ]] || echo n1 ;; *"State.Running}} n1") echo true ;;
    *Config.Cmd*) echo -mtu=1400 consul://agent ;; *Config.Env*n1) printf '%s\\n' PATH=/bin NETWORK_PROJECTS=blog ;;
    "rm -v n1") touch $0.removed ;;`
  /** @returns also the calls that run, stop or start the network's program, each as one word */
  const run = (words: string, answers: string, more = '') => {
    const log = host.path('calls')
    rmSync(log, { force: true })
    const record = `*) echo "$*" >>${log} ;;&`
    const result = host.run({ file: file + more, words, answers: `${record} ${answers}` })
    const calls = readFileSync(log, 'utf8')
    const steps = calls.match(/(?<=rollcall\/network )remove|^stop(?= n1)|(?<=compose )up/gm)
    return { ...result, calls, steps }
  }

  it('--no-network stops the container, and removes the network with the options of that container', () => {
    const { code, output, calls, steps } = run('--insecure --no-network', running)
    assert.equal(code, 0, output)
    assert.deepEqual(steps, ['stop', 'remove', 'up'])
    assert.match(calls, /-e NETWORK_PROJECTS=blog .*rollcall\/network remove -mtu=1400 consul:\/\/agent$/m)
  })

  it('--no-network removes the network without its container, and tells the agent once that runs', () => {
    const { code, output, steps, values } = run('--insecure --no-network', '*" remove "*) [[ -e $0.started ]] ;;')
    assert.deepEqual([code, steps, values.COMPOSE_FILE], [0, ['remove', 'up', 'remove'], 'compose.yml'], output)
    assert.doesNotMatch(output, /could not/)
  })

  it('refuses a listener port that another program has, but not the one that its own container has', () => {
    host.program('bin/ss', '#!/bin/sh\n[ "$2" != "sport = :8656" ] || echo udp UNCONN 0 0 172.17.0.1:8656')
    const { code, output } = host.run({ file })
    assert.equal(code, 1, output)
    matchSnapshot(linesWith(output, 'NETWORK_LISTENER_PORT'))
    assert.equal(run('', running).code, 0)
  })

  it("keeps the projects that it has on Docker's nftables backend", () => {
    const { code, output, values } = run('', '*FirewallBackend*) echo nftables ;;', 'NETWORK_PROJECTS=blog\n')
    assert.deepEqual([code, values.NETWORK_PROJECTS], [0, 'blog'], output)
  })

  it('accepts --projects if Docker does not name its firewall backend', () => {
    const { output } = run('--secure --projects blog', '*FirewallBackend*) echo no such field >&2; exit 1 ;;')
    assertMentions(output, 'NETWORK_PROJECTS=blog')
    assert.doesNotMatch(output, /no such field/)
  })
})
