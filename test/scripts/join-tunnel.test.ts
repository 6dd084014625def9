/** scripts/join.sh --tunnel: the settings that it writes, the order of its steps, and its refusals. */
import assert from 'node:assert/strict'
import { readFileSync, rmSync } from 'node:fs'
import { assertMentions } from '../mentions.ts'
import { matchSnapshot } from '../snapshot.ts'
import { agentSays, type JoinOptions, JoinStandIn, linesWith, probeFinds, settings } from './join-stand-in.ts'

const tunnelFiles = 'COMPOSE_FILE=compose.yml:network.yml:tunnel.yml:secure.yml'
const member = `${settings}COMPOSE_FILE=compose.yml:network.yml:secure.yml\n`
const inTunnel = (endpoint: string) =>
  `NODE_NAME=host1\nPUBLIC_IP=10.210.7.1\nHTTP_BIND=10.210.7.1\nNETWORK_TUNNEL=yes\nNETWORK_ENDPOINT=${endpoint}\n${tunnelFiles}\n`

/** Answers for a host that has no containers yet. The member sees the host at that address. */
const newHost = (seen = '198.51.100.21') => `*" up --no-start"*) touch $0.started ;;
  *"cd /data; if"*) if [[ -e $0.admitted ]]; then echo protected; else echo new; fi ;;
  *"secure join -"*) touch $0.admitted ;; *"cat >\\"\\$0\\""*) cat >$0.mark ;; *"rollcall/registry /data/security/admission") cat $0.mark ;;
  ${probeFinds('seen-address', { ok: true, address: seen })} *"network key"*) echo KEY ;; *"network prepare"*) echo 10.210.7.1 ;;
  */network-peers.json) echo '{"Hosts": [{"Name": "vps", "Endpoint": "a", "Subnet": "10.210.3.0/24"}]}' ;;`
/** Answers for a host whose containers run. */
const running = `"ps -aq"*service=registry*) echo c1 ;; *"{{.State.Running}} /rollcall"*|*"{{.State.Running}} c1"|*"{{.State.Running}} n1") echo true ;;
  "ps -aq"*service=network*) echo n1 ;; *config-hash*) echo true image hash ;; *"config --hash"*) echo service hash ;;
  "inspect rollcall-dns-standby") exit 1 ;; *"{{.Id}}"*|*"{{.Image}}"*) echo image ;; *"cd /data; if"*) echo protected ;; *"network prepare"*) echo 10.210.7.1 ;;
  "cp "*) cd \${0%/*}; echo '"cluster": "c"' >node.json; tar -c node.json ;;`

describe('scripts/join.sh --tunnel', () => {
  const host = new JoinStandIn()
  function run(words: string, answers: string, options: JoinOptions = {}) {
    const log = host.path('calls')
    rmSync(log, { force: true })
    const result = host.run({ words, answers: `*) echo "$*" >>${log} ;;& ${answers}`, ...options })
    const calls = readFileSync(log, { encoding: 'utf8', flag: 'a+' })
    const steps = calls.match(/secure (join|init)(?= )|(?<=network )(prepare|await-peers)|up -d (network|registry)/g)
    return { ...result, calls, steps }
  }
  function succeed(...args: Parameters<typeof run>) {
    const result = run(...args)
    assert.equal(result.code, 0, result.output)
    return result
  }
  function refuse(words: string, answers: string, file?: string): string {
    const result = run(words, answers, { file })
    assert.deepEqual([result.code, result.file], [1, file], result.output)
    return result.errors
  }

  for (const [words, endpoint] of [
    ['--tunnel', '10.0.78.5:51820'],
    ['--public-ip 198.51.100.30 --tunnel', '198.51.100.30:51820'],
  ] as const) {
    it(`creates a cluster at ${endpoint} with ${words}`, () => {
      const { values, output } = succeed(words, newHost())
      const { PUBLIC_IP, HTTP_BIND, NETWORK_TUNNEL, NETWORK_ENDPOINT, NETWORK_MTU, READ_REPLICA } = values
      assert.deepEqual(
        [PUBLIC_IP, HTTP_BIND, NETWORK_TUNNEL, NETWORK_ENDPOINT, NETWORK_MTU, READ_REPLICA],
        ['10.210.7.1', '10.210.7.1', 'yes', endpoint, '1340', undefined],
      )
      assert.equal(`COMPOSE_FILE=${values.COMPOSE_FILE}`, tunnelFiles)
      assertMentions(output, 'ufw allow 51820/udp', 'add-device', 'docker rollcall ui')
    })
  }

  for (const [title, options, seen, endpoint, replica] of [
    ['behind NAT does not vote', '', undefined, '', 'yes'],
    ['behind NAT votes with --vote', '--vote', undefined, '', ''],
    ['that is seen at its own address votes', '', '10.0.77.22', '10.0.77.22:51820', ''],
    ['with --public-ip votes', '--public-ip 198.51.100.30', undefined, '198.51.100.30:51820', ''],
    ['with a public endpoint obeys --no-vote', '--no-vote', '10.0.77.22', '10.0.77.22:51820', 'yes'],
  ] as const) {
    it(`a new host ${title}`, () => {
      const { values, steps, calls } = succeed(`--secure 10.0.77.16 TOKEN --tunnel ${options}`, newHost(seen))
      const { NETWORK_ENDPOINT = '', READ_REPLICA = '', JOIN_IP } = values
      assert.deepEqual([NETWORK_ENDPOINT, READ_REPLICA, JOIN_IP], [endpoint, replica, '10.210.3.1'])
      assert.deepEqual(steps, ['secure join', 'prepare', 'up -d network', 'await-peers', 'up -d registry'])
      const [request = ''] = linesWith(calls, 'secure join -')
      assert.equal(/-tunnel-endpoint=(\S+)/.exec(request)?.[1] ?? '', endpoint)
      assert.match(request, /-tunnel-key=KEY -tunnel-port=51820 .*10\.0\.77\.16:8510 -$/)
      assert.doesNotMatch(calls, /\bTOKEN\b/)
    })
  }

  it('starts no agent without an answer, and then uses only a new token again', () => {
    const silent = `*await-peers*) echo registrator: REASON; exit 1 ;; ${newHost()}`
    const first = run('--tunnel 10.0.77.16:9000 TOKEN', silent)
    assert.deepEqual([first.code, first.steps?.at(-1)], [1, 'await-peers'], first.output)
    assertMentions(first.calls, 'http://10.0.77.16:9000/address')
    matchSnapshot(first.errors)
    assert.equal(succeed('--tunnel 10.0.77.16:9000 TOKEN', newHost()).steps?.includes('secure join'), false)
    assert.equal(succeed('--tunnel 10.0.77.16:9000 OTHER', newHost()).steps?.includes('secure join'), true)
  })

  it('asks for its former subnet if it has its key, but no data', () => {
    const request = (answers: string) =>
      linesWith(
        succeed('--tunnel 10.0.77.16 TOKEN', answers + newHost(), { file: inTunnel('') }).calls,
        'secure join -',
      )
    assertMentions(request('*network-data) echo volume ;; ').join(), '-tunnel-subnet=10.210.7.0/24 ')
    for (const name of ['mark', 'admitted']) rmSync(host.path(`bin/docker.${name}`))
    assert.match(request('').join(), /-tunnel-port=51820 (?!.*-tunnel-subnet)/)
  })

  it('stays outside the tunnel if the member does not answer at port 8510', () => {
    const { code, errors, values } = run('--tunnel 10.0.77.16 TOKEN', `*seen-address*) exit 1 ;; ${newHost()}`)
    assert.deepEqual([code, values.NETWORK_TUNNEL], [1, undefined])
    matchSnapshot(errors)
  })

  it('names --tunnel if a join without the option fails at a closed port', () => {
    const errors = (closed: string) =>
      run('--secure 10.0.77.16 TOKEN', `*"secure join -"*) exit 1 ;; *closed-ports*) echo ${closed} ;; ${newHost()}`)
        .errors
    assertMentions(errors('10.0.77.16/8501/tcp'), '--tunnel')
    assert.doesNotMatch(errors(''), /--tunnel/)
  })

  it('changes only the endpoint of a member, with --public-ip or NETWORK_PORT', () => {
    const { file } = succeed('', running, { file: inTunnel('198.51.100.30:51820') })
    assert.equal(succeed('', running).file, file)
    assert.equal(succeed('--public-ip 198.51.100.9', running).file, file?.replace('100.30', '100.9'))
    const { values } = succeed('', running, { file: `${file}NETWORK_PORT=4500\n` })
    assert.equal(values.NETWORK_ENDPOINT, '198.51.100.30:4500')
  })

  it('moves a member after a warning, and keeps its vote and its MTU', () => {
    const answers = `${agentSays('tunnel-addresses', ['10.210.3.1'])} ${running}`
    const { values, output } = succeed('--tunnel', answers, { file: `${member}JOIN_IP=10.0.78.9\n` })
    const { PUBLIC_IP, NETWORK_ENDPOINT, JOIN_IP, NETWORK_MTU, READ_REPLICA } = values
    assert.deepEqual(
      [PUBLIC_IP, NETWORK_ENDPOINT, JOIN_IP, NETWORK_MTU, READ_REPLICA],
      ['10.210.7.1', '10.0.78.5:51820', '10.0.78.9 10.210.3.1', undefined, undefined],
    )
    matchSnapshot(linesWith(output, 'clients outside'))
  })

  it('does not move a member whose user declines, or that runs a join command', () => {
    const declined = run('--tunnel', running, { file: member, typed: 'n\n' })
    assert.deepEqual([declined.code, declined.file], [1, member], declined.output)
    const { values } = succeed('--tunnel 10.0.77.16 TOKEN', running)
    assert.deepEqual([values.NETWORK_TUNNEL, values.PUBLIC_IP, values.JOIN_IP], [undefined, '10.0.78.5', undefined])
  })

  it('is offered on a terminal at a public address, with yes as the default', () => {
    host.program('bin/ip', readFileSync(host.path('bin/ip'), 'utf8').replaceAll('10.0.78.', '198.51.100.'))
    assert.equal(succeed('', newHost(), { typed: '\n' }).values.NETWORK_ENDPOINT, '198.51.100.5:51820')
    for (const [words, typed] of [
      ['', 'n\nn\n'],
      ['--yes', '\n'],
      ['--secure', '\n'],
    ] as const)
      assert.equal(succeed(words, newHost(), { typed, file: '' }).values.NETWORK_TUNNEL, undefined)
  })

  it('refuses what cannot work on a new host, and writes nothing', () => {
    const options = ['--insecure', '--no-network', 'root@host2', 'fd77::16 TOKEN', '10.210.1.1 TOKEN']
    const addresses = ['fd77::5', '10.210.4.1', '127.0.0.1', 'vps', '198.51.100.3:51820']
    const cases = [...options, ...addresses.map((address) => `--public-ip ${address}`)]
    matchSnapshot([
      ...cases.map((words) => refuse(`--tunnel ${words}`, newHost())),
      refuse('--tunnel', newHost(), 'COMPOSE_FILE=host-network.yml\n'),
    ])
  })

  it('refuses what cannot work on a member, and writes nothing', () => {
    matchSnapshot([
      refuse('--tunnel', running, settings),
      refuse('--tunnel', `${agentSays('tunnel-obstacle', { ok: false, obstacle: 'OBSTACLE' })} ${running}`, member),
      refuse('--no-network', running, inTunnel('')),
      refuse('--name other', `*network-data) echo volume ;; ${running}`, inTunnel('')),
      refuse('--hand-out', running, inTunnel('')),
      refuse('', running, inTunnel('vps:51820')),
      refuse('', running, `${inTunnel('')}HTTP_BIND=0.0.0.0\n`),
    ])
  })
})
