/** How scripts/join.sh replaces a running Traefik. */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { agentSays, JoinStandIn, settings } from './join-stand-in.ts'

describe('scripts/join.sh on an entry host', () => {
  const host = new JoinStandIn()
  const secured = 'COMPOSE_FILE=compose.yml:secure.yml\n'
  const swap = /^stop -t 0 rollcall-traefik$/m
  const listingFails = '*" served-sites") echo no answer >&2; exit 1 ;;'

  function run(answers: string, more = '') {
    const log = host.path('calls')
    if (more === secured) host.program('bin/docker.secured', '')
    const result = host.run({
      file: `${settings}TRAEFIK=yes\n${more}`,
      words: more === secured ? '' : '--insecure',
      answers: `*) echo "$*" >>${log} ;;& ${answers} *"{{.State.Status}} rollcall-traefik") echo running ;;`,
    })
    return { ...result, calls: readFileSync(log, 'utf8') }
  }

  it('gives Traefik the token that only this agent accepts', () => {
    const { code, output, calls } = run('*" served-sites") echo [] ;;', secured)
    assert.equal(code, 0, output)
    assertMentions(calls, 'CONSUL_HTTP_TOKEN_FILE=/proxy', 'cp c1:/data/security/tokens/proxy -')
  })

  it('gives Traefik a token that an agent of the previous release accepts', () => {
    const { code, output, calls } = run(
      `*image.version*c1 | *image.version*rollcall/*) echo 0.9.0 ;; ${listingFails}`,
      secured,
    )
    assert.equal(code, 0, output)
    assertMentions(
      calls,
      'CONSUL_HTTP_TOKEN_FILE=/distributed_client',
      'cp c1:/data/security/tokens/distributed_client -',
    )
    assert.doesNotMatch(calls, /tokens\/proxy/)
  })

  it('keeps the running Traefik if its sites cannot be listed', () => {
    const { code, output, calls } = run(listingFails)
    assert.equal(code, 1, output)
    assertMentions(output, 'no answer', 'docker stop rollcall-traefik')
    assert.doesNotMatch(calls, swap)
  })

  it('replaces Traefik without the list in a cluster without a leader', () => {
    const { code, output, calls } = run(`${listingFails} ${agentSays('has-leader', false)}`)
    assert.equal(code, 0, output)
    assert.match(calls, swap)
  })

  it('keeps the sidecar if a Traefik with its own file provider is rolled back', () => {
    const losesSite = `*" served-sites") echo '[{}]' ;; *" await-sites "*) exit 1 ;;`
    const { output, calls } = run(losesSite, 'TRAEFIK_OPTIONS=--providers.file.filename=/routes.yml\n')
    assertMentions(output, 'previous Traefik is running again')
    assert.doesNotMatch(calls, /^stop rollcall-entry$|^network rm rollcall-proxy$/m)
  })
})
