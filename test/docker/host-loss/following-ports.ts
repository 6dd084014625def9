/** Git over SSH, MQTT and DNS follow their services, with OpenSSH, Mosquitto and dnsmasq. The clients use the floating address. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { assertMentions } from '../../mentions.ts'
import { Project } from '../deploy/project.ts'
import { untilOwnership } from '../failover/worker.ts'
import { addresses, type HostName, names, until } from '../hosts.ts'
import { behindSwitch } from '../traefik.ts'
import { type EntryCluster, floatingAddress } from './entry-cluster.ts'

const packages = [
  'openssh-server',
  'git',
  'mosquitto',
  'mosquitto-clients',
  'dnsmasq-base',
  'bash',
  'dash',
  'coreutils',
]

const dockerfile = `FROM forge-packages
COPY key.pub /authorized_keys
RUN echo sshd:x:100:65534::/run/sshd:/bin/false >>/etc/passwd && mkdir -p /run/sshd /root /etc/ssh && ssh-keygen -A \\
 && printf 'listener 1883\\nallow_anonymous true\\nuser root\\n' >/mosquitto.conf
`
const sshd =
  'git init -q --bare /data/repo && exec /usr/sbin/sshd -De -f /dev/null -o AuthorizedKeysFile=/authorized_keys'

/** Asks for a name every 100 ms from one port, and prints the time of each answer. */
const steadyResolver = `
const query = Buffer.from('000101000001000000000000' + '05666f726765047465737400' + '00010001', 'hex')
const socket = dgram.createSocket('udp4', () => console.log(Date.now())).on('error', () => {})
setInterval(() => socket.send(query, 53, '${floatingAddress}'), 100)`

export function followingPortTests(cluster: EntryCluster): void {
  const { hosts } = cluster
  const forge = new Project(cluster, 'forge')
  const children: ChildProcess[] = []
  let folder = ''

  const service = (port: string, label: string, command: string[]) => ({
    build: '.',
    image: 'forge',
    init: true,
    restart: 'unless-stopped',
    command,
    ports: [port],
    volumes: ['data:/data'],
    labels: { 'rollcall.host': 'host2,host3', 'rollcall.publish': label, 'rollcall.public': '53/udp' },
  })
  const sshCommand = () =>
    `ssh -F /dev/null -p 222 -i ${folder}/key -o ConnectTimeout=2 -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null`
  const git = (...words: string[]) =>
    behindSwitch(
      hosts,
      'git',
      '-C',
      `${folder}/clone`,
      '-c',
      'user.name=test',
      '-c',
      'user.email=test@example.com',
      ...words,
    )
  const push = (address = floatingAddress): boolean =>
    git('commit', '--allow-empty', '-m', 'change').code === 0 &&
    git('-c', `core.sshCommand=${sshCommand()}`, 'push', `root@${address}:/data/repo`, 'HEAD:refs/heads/main').code ===
      0
  const publish = (message: string, address = floatingAddress): boolean =>
    behindSwitch(
      hosts,
      'timeout',
      '2',
      'chroot',
      `${folder}/root`,
      'mosquitto_pub',
      '-h',
      address,
      '-t',
      'news',
      '-m',
      message,
    ).code === 0
  const resolves = (address: string): boolean =>
    behindSwitch(hosts, 'dig', '+short', '+time=1', '+tries=1', `@${address}`, 'forge.test').stdout === '192.0.2.7\n'

  /** @returns what the client has printed */
  function startClient(...words: string[]): () => string {
    const child = spawn('ip', ['netns', 'exec', `${hosts.set}-switch`, ...words], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    children.push(child)
    let output = ''
    child.stdout.on('data', (text) => {
      output += text
    })
    return () => output
  }

  async function untilAnswering(...all: string[]): Promise<void> {
    for (const address of all)
      await until(
        `the ports answer at ${address}`,
        () => push(address) && publish('test', address) && resolves(address),
      )
  }

  const untilArmed = (owner: HostName, standby: HostName) =>
    untilOwnership(cluster, 'forge/_data', { owner, standby, isArmed: true })

  before(async () => {
    folder = mkdtempSync(`${tmpdir()}/rollcall-ports-`)
    const archive = hosts.must(['test/docker/debian-image.sh', ...packages]).trim()
    hosts.type('host1', `docker import - forge-packages <${archive}`)
    mkdirSync(`${folder}/root`)
    hosts.must(['tar', '-C', `${folder}/root`, '-xf', archive])
    hosts.must(['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', `${folder}/key`])
    hosts.must(['git', 'init', '-q', `${folder}/clone`])
    forge.write('key.pub', readFileSync(`${folder}/key.pub`, 'utf8'))
    forge.write('Dockerfile', dockerfile)
    const dnsmasq = ['dnsmasq', '--no-daemon', '--no-resolv', '--address=/forge.test/192.0.2.7']
    forge.write('compose.yml', {
      'x-rollcall': { failover: true, 'takeover-after': '20s' },
      services: {
        git: service('222:22', '222/tcp', ['bash', '-c', sshd]),
        broker: {
          ...service('1883:1883', '1883', ['mosquitto', '-c', '/mosquitto.conf']),
          build: undefined,
          pull_policy: 'never',
        },
        names: { ...service('53:53/udp', '53/udp', dnsmasq), build: undefined, pull_policy: 'never' },
      },
      volumes: { data: {} },
    })
    await cluster.moveAddressTo('host1')
  })
  after(() => {
    for (const child of children) child.kill()
    rmSync(folder, { recursive: true, force: true })
  })

  it('answer on every host and at the floating address', async () => {
    const output = await forge.compose('up -d 2>&1')
    assertMentions(output, 'private address', ':53 (on every host)')
    assert.doesNotMatch(output, /no address follows/)
    assert.deepEqual(forge.layout(), { broker: 'host2', git: 'host2', names: 'host2' })
    await untilAnswering(floatingAddress, ...Object.values(addresses))
    await cluster.untilServing()
  })

  it("show the client's address on the container's host, and a private address through another host", () => {
    const clientAt = (address: string) =>
      behindSwitch(hosts, ...sshCommand().split(' '), `root@${address}`, 'echo $SSH_CLIENT').stdout
    assert.match(clientAt(addresses.host2), /^10\.0\.77\./)
    assert.match(clientAt(addresses.host3), /^10\.210\.\d+\.0 /)
  })

  it("answer the hosts' programs and containers, and leave their DNS alone", () => {
    const greeting = (address: string) => `timeout 5 bash -c 'read line </dev/tcp/${address}/222; echo $line'`
    for (const host of names) {
      assert.match(hosts.type(host, greeting(addresses[host])), /^SSH-2/, host)
      assert.deepEqual(hosts.type(host, `dig +short @${addresses[host]} forge.test`), '192.0.2.7', host)
      assert.match(hosts.type(host, 'dig +short @172.17.0.1 host1.node.consul'), /^10\.0\.77\./, host)
    }
    for (const name of ['broker', 'git'])
      for (const address of [floatingAddress, addresses.host2])
        assert.match(
          hosts.type('host2', `docker exec forge-${name}-1 ${greeting(address)}`),
          /^SSH-2/,
          `${name} ${address}`,
        )
    assert.match(
      hosts.type('host2', `docker exec forge-broker-1 timeout 5 bash -c 'read line </dev/tcp/git/22; echo $line'`),
      /^SSH-2/,
    )
  })

  it('are reserved on every host', async () => {
    const rival = new Project(cluster, 'rival')
    rival.write('compose.yml', { services: { sftp: { image: 'forge', ports: ['222:22'] } } })
    assertMentions(await rival.refused('up -d'), 'forge-git-1 publishes port 222/tcp on every host')
  })

  it('work again at the same address after a power cut, also for clients that only wait or never pause', async () => {
    await untilArmed('host2', 'host3')
    const subscriber = ['mosquitto_sub', '-h', floatingAddress, '-t', 'news', '--keepalive', '3600']
    const received = startClient('chroot', `${folder}/root`, ...subscriber)
    const answers = startClient(process.execPath, '-e', steadyResolver)
    await until('both clients are served', () => publish('before') && received().includes('before') && answers() !== '')
    hosts.hosts('kill', 'host2')
    const started = () => forge.containers(['host3']).filter(({ state }) => state === 'running')
    await until('host3 runs the services', () => started().length === 3)
    const startOf = (name: string) => Date.parse(started().find(({ service }) => service === name)?.startedAt ?? '')
    const [pushedAt, receivedAt] = await Promise.all([
      until('git push works', () => (push() ? Date.now() : undefined)),
      until('the subscriber gets a message', () =>
        publish('after') && received().includes('after') ? Date.now() : undefined,
      ),
    ])
    const dnsStart = startOf('names')
    const answeredAt = await until('DNS answers', () =>
      answers()
        .split('\n')
        .map(Number)
        .find((at) => at > dnsStart),
    )
    const delays = [pushedAt - startOf('git'), receivedAt - startOf('broker'), answeredAt - dnsStart]
    console.log(
      `      seconds after the start of the service, for Git, MQTT and DNS: ${delays.map((each) => each / 1000)}`,
    )
    cluster.boot('host2')
    await cluster.untilRecovered()
    await untilAnswering(addresses.host2)
  })

  it('lead past a fenced container that still runs, also on its own host', async () => {
    await untilArmed('host3', 'host2')
    const processes = `$(docker top rollcall-recovery -o pid,comm | awk '$2 ~ /^(node|MainThread)/ { print $1 }')`
    hosts.type('host3', `kill -STOP ${processes}`)
    await until(
      'both hosts run the services',
      () => forge.containers().filter(({ state }) => state === 'running').length === 6,
    )
    const before = hosts.type('host3', 'docker exec forge-git-1 git -C /data/repo for-each-ref')
    await untilAnswering(floatingAddress, ...Object.values(addresses))
    assert.equal(hosts.type('host3', 'docker exec forge-git-1 git -C /data/repo for-each-ref'), before)
    hosts.type('host3', `kill -CONT ${processes}`)
    await untilArmed('host2', 'host3')
  })

  it('leave no rule after down', async () => {
    await forge.compose('down --volumes')
    for (const host of names)
      await until(`${host} has no rule`, () => !hosts.type(host, 'iptables-save').includes('ROLLCALL-P-PORT'))
    await cluster.untilServing()
  })
}
