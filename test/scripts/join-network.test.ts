/** How scripts/join.sh replaces and removes the container of the private network. */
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
    *"{{.Image}} n1") echo former ;; "rm -v n1") touch $0.removed ;;`
  /** @returns also the calls that run, stop or start the network's program, each as one word */
  const run = (words: string, answers: string, more = '') => {
    const log = host.path('calls')
    rmSync(log, { force: true })
    const record = `*) echo "$*" >>${log} ;;&`
    const result = host.run({ file: file + more, words, answers: `${record} ${answers}` })
    const calls = readFileSync(log, 'utf8')
    const steps = calls.match(/(?<=rollcall\/network )(guard|remove)|^stop(?= n1)|(?<=compose )up/gm)
    return { ...result, calls, steps }
  }

  it('blocks the ranges of the running container before Compose replaces it', () => {
    const { code, output, calls, steps } = run('', running)
    assert.deepEqual([code, steps], [0, ['guard', 'up']], output)
    assert.match(calls, /-e NETWORK_PROJECTS=blog .*rollcall\/network guard -mtu=1400 consul:\/\/agent$/m)
  })

  it('warns if that fails, unless the image is too old to know the command', () => {
    const failing = (usage: string) =>
      run('', `*" guard "*) echo REASON; exit 1 ;; *-help) echo ${usage} ;; ${running}`)
    const [current, old] = [failing('guard remove'), failing('remove')]
    assert.deepEqual([current.code, old.code], [0, 0], current.output + old.output)
    matchSnapshot(linesWith(current.output, 'REASON'))
    assert.doesNotMatch(old.output, /REASON/)
  })

  it('--no-network loads the new image, and blocks the ranges before it stops the container', () => {
    host.program('images.tar.gz', '')
    const { code, output, calls, steps } = run('--no-network', `*Arch*) echo amd64 ;; ${running}`)
    assert.deepEqual([code, steps], [0, ['guard', 'stop', 'remove', 'up']], output)
    assert.match(calls, /^load .* guard /ms)
  })

  it('--no-network removes the network without its container, and tells the agent once that runs', () => {
    const { code, output, steps, values } = run('--no-network', '*" remove "*) [[ -e $0.started ]] ;;')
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
