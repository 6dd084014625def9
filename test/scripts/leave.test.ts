/** The messages, questions and refusals of scripts/leave.sh. Uses a stand-in for the docker command, no engine. */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { chmodSync, cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Has the containers of a host that runs, until they are removed. Cases in ANSWERS take precedence; changes are logged. */
const docker = `#!/bin/bash
removed=$(dirname "$0")/removed
case "$*" in
  ANSWERS
  *status/leader*) echo 200 ;;
  *acl/why*DELETE*) echo false ;;
  *acl/why*) echo true ;;
  *autopilot/health*) echo '3 2 true' ;;
  *agent/members*) echo 10.0.77.16 ;;
  *what-if*) printf '%s\\n' '1 service has no instance left: redis.' '1 service goes on elsewhere: web (host2).' ;;
  *agent/services*) echo 'redis, web' ;;
  *agent/leave*) touch "$removed.left"; echo 200 ;;
  "volume ls"*registry-data*'Label "com'*) echo rollcall ;;
  "volume ls"*) printf 'rollcall_%s\\n' 'registry-data registry-data' 'mine mine' ;;
  "ps -aq"*service=network*) ;;
  "ps -aq"*) [[ -e $removed ]] || echo 'c1 c2' ;;
  *"{{.Config.Image}}"*) printf '%s\\n' 'c1 registry rollcall/registry' 'c2 registrator rollcall/registrator' 'c3 mine rollcall/registry' ;;
  *Config.Env*) echo NODE_NAME=host1 ;;
  *State.Status*) if [[ -e $removed.left ]]; then echo exited; else echo running; fi ;;
  wait*) [[ ! -e $removed.left ]] || echo 0 ;;
  "inspect rollcall-dns-standby" | *rollcall-network-keeper) exit 1 ;;
  "image ls"*) echo rollcall/registry:latest ;;
  rm* | stop* | update* | "volume rm"* | "image rm"*) echo "TOLD: $*" >&2; [[ $* != rm* ]] || touch "$removed" ;;
esac
`

/** The lines that mention a fact; fails if there is none. */
function linesWith(output: string, fact: string): string[] {
  assertMentions(output, fact)
  return output.split('\n').filter((line) => line.includes(fact))
}

describe('scripts/leave.sh', () => {
  let folder = ''
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-leave-'))
    cpSync(join(root, 'scripts'), join(folder, 'scripts'), { recursive: true })
    for (const each of ['bin', 'compose']) mkdirSync(join(folder, each))
    writeFileSync(
      join(folder, 'compose/.env'),
      'NODE_NAME=host1\nPUBLIC_IP=10.0.77.22\nCOMPOSE_PROJECT_NAME=rollcall\n',
    )
  })
  afterEach(() => rmSync(folder, { recursive: true, force: true }))

  const leave = (words = '', answers = '') => {
    writeFileSync(join(folder, 'bin/docker'), docker.replace('ANSWERS', answers))
    chmodSync(join(folder, 'bin/docker'), 0o755)
    const { status, stdout, stderr } = spawnSync(`${folder}/scripts/leave.sh`, words.split(' ').filter(Boolean), {
      encoding: 'utf8',
      env: { ...process.env, PATH: `${folder}/bin:${process.env.PATH}`, ROLLCALL_BIN: `${folder}/bin` },
    })
    // Advice about files in /etc depends on the machine that runs the test.
    const output = `${stdout}${stderr}`.replaceAll(folder, '/rollcall').replace(/^.* \/etc\/.*\n/gm, '')
    return { code: status, output }
  }

  it('says what it means for the cluster, takes the host out, and says what stays', () => {
    const { code, output } = leave()
    assert.equal(code, 0, output)
    matchSnapshot(output)
    assertMentions(output, '1 service has no instance left: redis.', '1 service goes on elsewhere: web (host2).')
    assert.match(output, /TOLD: stop c2\n(.*\n)*TOLD: update --restart=no c1\n(.*\n)*TOLD: rm -fv c1 c2\n/)
    assert.match(output, /docker volume rm rollcall_registry-data\n(.*\n)*.*docker image rm rollcall\/registry:latest/)
    assertMentions(output, 'scripts/join.sh 10.0.77.16')
    assert.match(readFileSync(join(folder, 'compose/.env'), 'utf8'), /^JOIN_IP=10\.0\.77\.16$/m)
    const again = leave()
    assert.equal(again.code, 0, again.output)
    matchSnapshot(again.output)
    assert.doesNotMatch(again.output, /TOLD/)
  })

  it('names the services of a host whose registry is too old to say what they lose', () => {
    const { code, output } = leave('', '*what-if*) echo ;;')
    assert.equal(code, 0, output)
    matchSnapshot(linesWith(output, 'redis, web'))
  })

  it('goes on after a run that ended when the host had left', () => {
    writeFileSync(join(folder, 'node.json'), '{"checksum":"0","document":{"format":1,"left":true}}')
    const { code, output } = leave('', `cp*node.json*) tar -c -C ${folder} node.json ;; *State.Status*) echo exited ;;`)
    assert.equal(code, 0, output)
    assert.match(output, /TOLD: stop c2\nTOLD: rm -fv c1 c2\n/)
  })

  it('ends the private network of a host whose registry cannot be told, unless containers are in it', () => {
    writeFileSync(join(folder, 'node.json'), '{"checksum":"0","document":{"format":1,"left":true}}')
    const answers = `cp*node.json*) tar -c -C ${folder} node.json ;; *State.Status*) echo exited ;; *Config.Cmd*) echo -mtu=1420 ;;
      "ps -aq"*service=network*) echo n1 ;; "run "*" remove "*) echo 'registrator: REASON'; exit 1 ;;`
    const held = leave('', `${answers} "network ls"*rollcall.network*) echo rollcall ;;`)
    assert.equal(held.code, 1, held.output)
    matchSnapshot(linesWith(held.output, 'REASON'))
    assert.doesNotMatch(held.output, /TOLD: (stop c2|rm)/)
    const { code, output } = leave('', answers)
    assert.equal(code, 0, output)
    matchSnapshot(linesWith(output, 'REASON'))
    assert.match(output, /TOLD: rm -v n1\n/)
  })

  const risks: [title: string, voters: string][] = [
    ['the last server', '1 0 true'],
    ['a server without which no majority answers', '3 1 true'],
    ['a server of a cluster without a leader', ''],
  ]
  for (const [title, voters] of risks) {
    it(`takes out ${title} only when told to`, () => {
      const answers = `*autopilot/health*) echo '${voters}' ;; *status/peers*) echo 3 ;;`
      const refused = leave('', answers)
      assert.equal(refused.code, 1, refused.output)
      matchSnapshot(linesWith(refused.output, '--yes'))
      assert.doesNotMatch(refused.output, /TOLD/)
      assert.equal(leave('--yes', answers).code, 0)
    })
  }

  it('removes data, images and settings with --purge alone', () => {
    const { code, output } = leave('--purge')
    assert.equal(code, 0, output)
    assert.match(output, /TOLD: volume rm rollcall_registry-data\n(.*\n)*TOLD: image rm rollcall\/registry:latest/)
    assert.equal(existsSync(join(folder, 'compose/.env')), false)
  })

  it('lists what it will remove before it does, and removes its own commands alone', () => {
    cpSync(join(root, 'scripts/host/in-container.sh'), join(folder, 'bin/registrator'))
    writeFileSync(join(folder, 'bin/registry'), 'of somebody else')
    const names = `*"{{.Name}} c1 c2") printf '/rollcall-%s-1\\n' registry registrator ;;`
    const refused = leave('--purge', `${names} *autopilot/health*) echo '1 0 true' ;;`)
    assert.equal(refused.code, 1, refused.output)
    const removed = ['/bin/registrator', 'rollcall_registry-data', 'rollcall/registry:latest', 'compose/.env']
    assertMentions(refused.output, 'rollcall-registry-1 rollcall-registrator-1', ...removed)
    matchSnapshot(refused.output)
    const commands = () => ['registry', 'registrator'].filter((name) => existsSync(join(folder, 'bin', name)))
    assert.deepEqual(commands(), ['registry', 'registrator'])
    assert.equal(leave().code, 0)
    assert.deepEqual(commands(), ['registry'])
  })

  it('says beforehand that Traefik goes, and removes it where the other containers are gone', () => {
    const answers = `"ps -a "*name=*traefik*) echo rollcall-traefik ;; "rm "*traefik) touch ${folder}/told ;; "ps -aq"*) ;;`
    matchSnapshot(linesWith(leave('--purge', answers).output, 'rollcall-traefik'))
    assert.equal(existsSync(join(folder, 'told')), false)
    assert.equal(leave('--purge --yes', answers).code, 0)
    assert.equal(existsSync(join(folder, 'told')), true)
  })

  it('removes the untagged images of its builds, and no others', () => {
    const images = [
      'i1 {"WorkingDir":"/rollcall"}',
      'i2 {"WorkingDir":"/app"}',
      'i3 {"Labels":{"org.opencontainers.image.title":"rollcall/registry"}}',
    ]
    const answers = `*dangling=true) echo i1 i2 i3 ;; "image inspect"*) echo '${images.join('\n')}' ;;
      "image rm i"*) echo "$*" >${folder}/told ;;`
    assert.equal(leave('--purge', answers).code, 0)
    assert.equal(readFileSync(join(folder, 'told'), 'utf8'), 'image rm i1 i3\n')
  })

  it('names the container that keeps an image from --purge, and does not advise --purge', () => {
    const answers = `"image rm"*) echo 'Error: conflict: unable to remove' >&2; exit 1 ;; *ancestor=rollcall/registry*) echo mine ;;`
    const { code, output } = leave('--purge', answers)
    assert.equal(code, 0, output)
    const advice = linesWith(output, 'docker image rm rollcall')
    assertMentions(advice, 'mine')
    matchSnapshot(advice)
    assert.doesNotMatch(output, /Error: conflict|leave\.sh --purge/)
  })

  it('says beforehand that containers of the private network cannot start without it', () => {
    const answers = `"ps -aq"*service=network*) echo n1 ;; *network=rollcall*) printf '%s\\n' cache.0 rollcall-network-keeper ;;
      *autopilot/health*) echo '1 0 true' ;;`
    const { output } = leave('', answers)
    assertMentions(output, 'docker network disconnect rollcall NAME')
    assert.doesNotMatch(output, /rollcall-network-keeper/)
    matchSnapshot(linesWith(output, 'cache.0'))
  })

  it('leaves containers alone whose image is another one', () => {
    const { output } = leave(
      '',
      `*"{{.Config.Image}}"*) printf '%s\\n' 'c1 registry rollcall/registry' 'c2 registry registry:2' ;;`,
    )
    assert.match(output, /TOLD: rm -fv c1\n/)
    assert.doesNotMatch(output, /TOLD.*c2/)
  })

  it('says of a host that never was a member that it is none', () => {
    rmSync(join(folder, 'compose/.env'))
    const { code, output } = leave('', '"volume ls"* | "ps -aq"* | "image ls"*) ;;')
    assert.equal(code, 0, output)
    matchSnapshot(output)
  })

  const refusals: [title: string, words: string, answers: string][] = [
    ['an option that it does not have', '--force', ''],
    ['two hosts', 'host2 host3', ''],
    ['a name that is none', 'host2;', ''],
    ['a host that is alive', 'host2', '*agent/members*) echo alive ;;'],
    [
      'a host that nobody knows',
      'hots2',
      `*.map*) echo 'host1, host2' ;; *agent/members*) echo none ;; *raft/conf*) echo - ;; *catalog/node*) echo false ;; *acl/tokens*) echo 0 ;;`,
    ],
    ['another host without a leader', 'host2', `*raft/conf*) echo '' ;;`],
    ['another host without the token for it', 'host2', '*acl/why*) echo true ;;'],
    ['a leave that its token does not allow', '', '*acl/why*) echo false ;;'],
  ]
  for (const [title, words, answers] of refusals) {
    it(`refuses ${title}`, () => {
      const common = '*raft/conf*) echo id ;; *catalog/node*) echo true ;; *acl/tokens*) echo 4 ;;'
      const { code, output } = leave(words, `${answers} ${common}`)
      assert.equal(code, 1, output)
      matchSnapshot(output.trim().split('\n').at(-1))
      assert.doesNotMatch(output, /TOLD/)
    })
  }
})
