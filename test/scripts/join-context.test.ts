/** After `docker context use rollcall`, the docker command reaches all hosts. The scripts of a host must still use that host's engine. */
import assert from 'node:assert/strict'
import { readFileSync, rmSync } from 'node:fs'
import { JoinStandIn, settings } from './join-stand-in.ts'

describe('the scripts of a host with a selected context', () => {
  const host = new JoinStandIn()
  const proxy = 'unix:///root/.docker/rollcall/docker.sock'
  /** Records the endpoint of each command, chosen as Docker chooses it. */
  const answers = `*) [[ $DOCKER_CONTEXT != default ]] || SELECTED=local; endpoint=\${DOCKER_HOST:-$SELECTED} ;;&
    "context inspect"*) echo "$endpoint" ;;
    *) echo "$endpoint" >>"$TMPDIR/endpoints" ;;&`

  function endpointsOf(script: string, words = '', variables: Record<string, string> = {}): string[] {
    rmSync(host.path('endpoints'), { force: true })
    const environment = { DOCKER_HOST: '', SELECTED: proxy, ROLLCALL_FOLDER: host.path('none'), ...variables }
    host.run({ script, words, answers, environment, file: `${settings}DOCKER_SOCKET=${host.path('sock')}\n` })
    return [...new Set(readFileSync(host.path('endpoints'), 'utf8').trim().split('\n'))]
  }

  it('join.sh and the commands that it installs use the local engine', () => {
    assert.deepEqual(endpointsOf('join.sh'), ['local'])
    assert.deepEqual(endpointsOf('../bin/registry', 'members'), ['local'])
  })

  for (const script of ['upgrade.sh', 'leave.sh', 'images.sh'])
    it(`${script} uses the local engine`, () => assert.deepEqual(endpointsOf(script), ['local']))

  it("commands over SSH use the other host's engine", () => {
    host.program('bin/ssh', `#!/bin/bash\n[[ $* == *'-O exit'* ]] || DOCKER_CONTEXT= HOME=$TMPDIR exec sh -c "\${!#}"`)
    assert.deepEqual(endpointsOf('leave.sh', 'root@host2'), ['local'])
  })

  it('ignore a DOCKER_HOST that names the proxy, and keep any other context', () => {
    assert.deepEqual(endpointsOf('images.sh', '', { DOCKER_HOST: proxy }), ['local'])
    assert.deepEqual(endpointsOf('images.sh', '', { SELECTED: 'unix:///other.sock' }), ['unix:///other.sock'])
  })
})
