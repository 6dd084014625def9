/** How scripts/join.sh derives settings from compose/.env and from the host. */
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import { matchSnapshot } from '../snapshot.ts'
import { JoinStandIn, linesWith, settings } from './join-stand-in.ts'

describe('scripts/join.sh reads compose/.env as Compose does', () => {
  const host = new JoinStandIn()

  // env-file.test.ts tests each notation separately.
  const kept: [title: string, text: string, values: Record<string, string>][] = [
    [
      'a byte-order mark, quotes and comments',
      `\ufeffHTTP_BIND=127.0.0.1\nNODE_NAME="host1"\nexport PUBLIC_IP = '10.0.78.5'\nCOMPOSE_PROFILES="app" # the demo\nSERVERS="1"\n`,
      { HTTP_BIND: '127.0.0.1', NODE_NAME: 'host1', PUBLIC_IP: '10.0.78.5', COMPOSE_PROFILES: 'app', SERVERS: '1' },
    ],
    [
      'line ends of Windows, and several hosts to join',
      `${settings}JOIN_IP="10.0.78.9:8301,10.0.78.10"\n`.replaceAll('\n', '\r\n'),
      { NODE_NAME: 'host1', PUBLIC_IP: '10.0.78.5', JOIN_IP: '10.0.78.9:8301,10.0.78.10' },
    ],
    [
      'keys that are not ours',
      `# mine\nMINE="a\nNODE_NAME=b"\n${settings}`,
      { MINE: 'a\nNODE_NAME=b', NODE_NAME: 'host1' },
    ],
    [
      'a last line without an end',
      'NODE_NAME=first\nPUBLIC_IP=10.0.77.22\nJOIN_IP=10.0.77.16',
      { NODE_NAME: 'first', PUBLIC_IP: '10.0.77.22', JOIN_IP: '10.0.77.16' },
    ],
  ]
  for (const [title, file, values] of kept) {
    it(`takes ${title}`, () => {
      const answers = `"ps -aq"*distributed_app*) echo a1 ;; *"registry members") printf '%s a alive server\\n' ${values.NODE_NAME} host2 ;;`
      const ended = host.run({ file, answers })
      assert.equal(ended.code, 0, ended.output)
      for (const [key, value] of Object.entries(values)) assert.equal(ended.values[key], value, ended.file)
      assert.equal(ended.errors, values.COMPOSE_PROFILES === 'app' ? '' : 'TOLD: rm -v a1\n')
      // Existing lines stay unchanged.
      assert.ok(ended.file?.startsWith(file.replace('\ufeff', '')), ended.file)
    })
  }

  it('keeps the options of the first run in a second run without options', () => {
    const first = host.run({ words: '--servers 3 --with app --public-ip 10.0.77.22' })
    assert.partialDeepStrictEqual(first.values, { SERVERS: '3', COMPOSE_PROFILES: 'app', PUBLIC_IP: '10.0.77.22' })
    const second = host.run()
    assert.deepEqual([first.code, second.code, second.file], [0, 0, first.file], second.output)
    matchSnapshot(linesWith(second.output, 'compose/.env'))
  })

  it('--allow-from replaces the list, which stays until "none" clears it', () => {
    const words = '--allow-from 203.0.113.0/24,2001:db8::/32 --allow-from 198.51.100.7'
    const list = '203.0.113.0/24,2001:db8::/32,198.51.100.7'
    assert.equal(host.run({ file: `${settings}ALLOW_FROM=192.0.2.1\n`, words }).values.ALLOW_FROM, list)
    assert.equal(host.run().values.ALLOW_FROM, list)
    assert.equal(host.run({ words: '--allow-from none' }).values.ALLOW_FROM, '')
  })

  it('takes the address of the default route, names the others, and says how to choose', () => {
    const { values, output } = host.run()
    assert.equal(values.PUBLIC_IP, '10.0.78.5')
    matchSnapshot(linesWith(output, '--public-ip'))
  })

  it('a new host passes on the labels of its containers for Traefik; one with settings stays as it is', () => {
    const { code, output, values } = host.run()
    assert.equal(code, 0, output)
    assert.equal(values.REGISTRATOR_LABELS, 'traefik,prometheus')
    assert.equal(host.run({ file: settings }).values.REGISTRATOR_LABELS, undefined)
  })

  it('writes anew what the two Composes read differently', () => {
    const { code, output, file = '' } = host.run({ file: 'ADDRESS=10.0.78.5\nPUBLIC_IP=$ADDRESS\nNODE_NAME=host1\n' })
    assert.equal(code, 0, output)
    assert.match(file, /^ADDRESS=10\.0\.78\.5\nPUBLIC_IP=10\.0\.78\.5\nNODE_NAME=host1\n/)
  })

  it('--with speaks of the programs of the demo only', () => {
    const { values, output } = host.run({
      file: `${settings}COMPOSE_PROFILES=socket-proxy,client\n`,
      words: '--with app',
      answers: `"volume ls"*) echo compose ;; "ps -aq"*project=compose" "*distributed_client*) echo c9 ;;`,
    })
    assert.equal(values.COMPOSE_PROFILES, 'app,socket-proxy')
    assert.deepEqual(linesWith(output, 'TOLD'), ['TOLD: rm -v c9'])
    matchSnapshot(linesWith(output, 'distributed_client'))
  })

  it('a new host is the project "rollcall"; one that has data keeps the name it is under', () => {
    const fresh = host.run({ words: '--name host1 --insecure' }).values
    assert.equal(fresh.COMPOSE_PROJECT_NAME, 'rollcall')
    assert.equal(fresh.COMPOSE_FILE, undefined)
    const answers = '"volume ls"*) echo compose ;;'
    assert.equal(host.run({ file: settings, answers }).values.COMPOSE_PROJECT_NAME, undefined)
    const { output, values } = host.run({ file: `${settings}COMPOSE_PROJECT_NAME=rollcall\n`, answers })
    assert.equal(values.COMPOSE_PROJECT_NAME, 'compose')
    matchSnapshot(linesWith(output, /["'` ]compose\b(?!\/| up)/))
    const dockerRegistry =
      '"volume ls"*) echo mine ;; "ps -aq"*project=mine*) echo r1 ;; *Config.Image*r1) echo registry:2 ;;'
    rmSync(host.path('compose/.env'))
    assert.equal(host.run({ words: '--name host1', answers: dockerRegistry }).values.COMPOSE_PROJECT_NAME, 'rollcall')
  })

  it('chooses no name server, and keeps one that was chosen', () => {
    assert.equal(host.run({ file: settings }).values.RECURSOR, undefined)
    assert.equal(host.run({ file: `${settings}RECURSOR=10.0.0.53\n` }).values.RECURSOR, '10.0.0.53')
  })

  it('takes a name server of an earlier release out of use once, where it is silent or public', () => {
    const recursorAfter = (recursor: string, volumes: string, responds: boolean) => {
      const answers = `"volume ls -q"*) echo ${volumes} ;; *dns-answers*) echo ${responds} ;;`
      return host.run({ file: `${settings}RECURSOR=${recursor}\n`, answers }).values.RECURSOR
    }
    assert.equal(recursorAfter('192.0.2.53', 'registry-data', false), '')
    assert.equal(recursorAfter('2001:4860:4860::8888', 'registry-data', true), '')
    assert.equal(recursorAfter('192.0.2.53', 'registry-data', true), '192.0.2.53')
    assert.equal(recursorAfter('192.0.2.53', 'registry-data host-dns', false), '192.0.2.53')
  })
})
