/** A cluster that starts on one server with a running site, grows, and shrinks again. The tests build on each other. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { SystemLaptop } from '../../../compose/deploy/src/cli/installation/ssh/system-laptop.ts'
import { machineContract } from '../../../compose/test/hosts/machine-contract.ts'
import { assertMentions } from '../../mentions.ts'
import { secretsOnHost } from '../cluster-secrets.ts'
import { Project } from '../deploy/project.ts'
import { floatingAddress } from '../host-loss/entry-cluster.ts'
import { addresses, type HostName, skipAfterFailure, until } from '../hosts.ts'
import { LaptopCluster } from '../laptop-cluster.ts'
import { behindSwitch } from '../traefik.ts'

const image = 'node:26-bookworm-slim'
const server = (text: string) => `require("http").createServer((_, response) => response.end(${text})).listen(80)`

describe('a server with a site that a laptop turns into a cluster', () => {
  const cluster = new LaptopCluster('growth', 'system')
  const [{ hosts }, notes] = [cluster, new Project(cluster, 'notes')]
  const init = 'docker-rollcall init --yes --with traefik root@host1'
  const host = (words: string, status = 0) =>
    cluster.operate(`docker rollcall host ${words} --yes --token-file token`, { status })
  const page = (at: HostName) =>
    behindSwitch(hosts, 'curl', '-s', '--noproxy', '*', '--max-time', '5', addresses[at]).stdout
  const untilPage = (at: HostName, text: string) => until(`${at} serves "${text}"`, () => page(at) === text)
  const voters = (at: HostName) =>
    cluster.network
      .registry(at, 'operator raft list-peers')
      .stdout.match(/^\w+(?=.* true )/gm)
      ?.sort()
  /** A copied snapshot has another ID, but keeps the time of its file. */
  const arrivals = (at: HostName) =>
    hosts.type(at, 'stat -c %Y /var/lib/rollcall-backups/notes.web/snapshots/*').split('\n') as [string]

  const searchForSecrets = (at: HostName, members: HostName[]) =>
    secretsOnHost(hosts, at, { members, managementToken: cluster.network.managementToken })

  /** Cuts the laptop off when the step begins. */
  async function interrupt(words: string, step: string): Promise<void> {
    const { child, output, result } = cluster.start(words)
    await Promise.race([
      result,
      new Promise((resolve) => child.stderr.on('data', () => output().includes(`] ${step}`) && resolve(step))),
    ])
    cluster.setCable('down')
    cluster.endConnections()
    const { code } = await result.finally(() => cluster.setCable('up'))
    assert.equal(code, 1, output())
    assertMentions(output(), `] ${step}`, 'run the same command again')
  }

  skipAfterFailure()
  before(async () => {
    if (cluster.setUp())
      hosts.type(
        'host1',
        `docker run -d --init --name site --restart always -p 80:80 ${image} node -e '${server('"old"')}'`,
      )
    await cluster.type('npm install --global ./rollcall-*.tgz')
  })
  after(() => cluster.stop())

  it('is not changed by a dry run, without consent, or if another host is not ready', async () => {
    assertMentions(await cluster.operate(`${init} --dry-run`), 'the container site', '--switch-over')
    assertMentions(await cluster.refused(init.replace('--yes', '')), '--yes')
    assertMentions(
      await cluster.refused(`${init} root@10.0.77.99 nosuchuser@host2`),
      'No route to host',
      'Permission denied',
    )
    hosts.type('host2', 'mount -t tmpfs -o size=5m none /opt')
    hosts.type('host3', `docker run -d --name consul -p 8500:80 ${image} sleep 1000`)
    const output = await cluster.refused(`${init} root@host2 root@host3`)
    hosts.type('host2', 'umount /opt')
    hosts.type('host3', 'docker rm -f consul')
    assertMentions(output, /host2: .* 5 MB free/, /host3: the container consul .* 8500/)
    assert.equal(hosts.type('host1', 'ls /opt; docker images -q rollcall/registry'), '')
  })

  it('keeps its site during an installation that loses the connection in each step', async () => {
    const started = () => hosts.type('host1', "docker inspect -f '{{.State.StartedAt}}' site")
    const before = started()
    for (const step of ['Build', 'Create', 'Connect']) await interrupt(init, step)
    assertMentions(await cluster.operate(init), 'Management token', 'With one host')
    assert.deepEqual([page('host1'), started()], ['old', before])
  })

  it('is switched over last, and gets its site back if Traefik fails', async () => {
    const labels = {
      'traefik.enable': 'true',
      'traefik.http.routers.notes.rule': 'PathPrefix(`/`)',
      'traefik.http.services.notes.loadbalancer.server.port': '80',
    }
    const command = ['node', '-e', server('fs.existsSync("/data/note") ? fs.readFileSync("/data/note") : ""')]
    notes.write('compose.yml', {
      services: { web: { image, init: true, restart: 'unless-stopped', command, labels, volumes: ['data:/data'] } },
      volumes: { data: {} },
    })
    await notes.compose('up -d')
    await notes.compose('exec -T web sh -c "printf new >/data/note"')
    hosts.type('host1', 'echo TRAEFIK_OPTIONS=--mistyped >>/opt/rollcall/compose/.env')
    await cluster.operate(`${init} --switch-over`, { status: 1 })
    await untilPage('host1', 'old')
    hosts.type('host1', 'sed -i /mistyped/d /opt/rollcall/compose/.env')
    await cluster.operate(`${init} --switch-over`)
    await untilPage('host1', 'new')
  })

  it('gets a second host, which receives the backups', async () => {
    for (const step of ['Take', 'Test', 'Add', 'Wait'])
      await interrupt('docker rollcall host add --yes --token-file token root@host2', step)
    assertMentions(await host('add root@host2'), 'With two hosts')
    notes.write('compose.override.yml', { services: { web: { labels: { 'rollcall.backup': '1h' } } } })
    await notes.compose('up -d')
    assertMentions(await cluster.operate('docker rollcall backup now notes'), 'host2')
    assert.deepEqual(voters('host1'), ['host1', 'host2'])
  })

  it('keeps the received backups when the running second host is replaced', async () => {
    const before = arrivals('host2')
    const remainingSecrets = searchForSecrets('host2', ['host1', 'host2'])
    await host('replace --purge host2 root@host3', 3)
    assert.deepEqual(remainingSecrets(), [])
    assertMentions(arrivals('host3'), ...before)
    assert.equal(hosts.type('host2', 'ls -A /var/lib/rollcall-backups'), '')
    assert.deepEqual(voters('host1'), ['host1', 'host3'])
  })

  it('recovers from the loss of one of two hosts', async () => {
    await cluster.operate('docker rollcall backup now notes')
    hosts.hosts('kill', 'host1')
    await until('host1 has failed', () => cluster.network.registry('host3', 'members').stdout.includes(' failed '))
    assertMentions(await host('remove host1', 1), '--recover')
    await host('remove --recover host1')
    const output = await cluster.operate('docker rollcall init --yes --with traefik root@host3')
    assertMentions(output, `domain names to ${addresses.host3}`, `reaches port 80 of ${addresses.host3}`)
    await untilPage('host3', 'new')
  })

  it('moves its data and Traefik when the only host is replaced', async () => {
    await notes.compose('exec -T web sh -c "printf newest >/data/note"')
    const before = arrivals('host3')
    const remainingSecrets = searchForSecrets('host3', ['host3'])
    assertMentions(remainingSecrets(), 'backup setting', 'WireGuard key')
    await host('replace host3 root@host2', 3)
    assert.deepEqual(remainingSecrets(), [])
    assertMentions(arrivals('host2'), ...before)
    await untilPage('host2', 'newest')
    assert.deepEqual(voters('host2'), ['host2'])
  })

  it("gets a provider's floating IP, and a wildcard certificate through DNS", async () => {
    const { folder, pebble } = cluster
    const api = 'http://10.0.77.1:8056'
    const curl = (...words: string[]) =>
      behindSwitch(hosts, 'curl', '-s', '--noproxy', '*', '--max-time', '5', ...words).stdout
    const provider = [
      process.execPath,
      `${import.meta.dirname}/../host-loss/provider.ts`,
      'secret',
      floatingAddress,
      addresses.host2,
    ]
    await pebble.start(floatingAddress)
    spawn('ip', ['netns', 'exec', `${hosts.set}-switch`, ...provider], { stdio: 'ignore' }).unref()
    writeFileSync(`${folder}/hook.env`, `HCLOUD_ENDPOINT=${api}\nHCLOUD_TOKEN=secret\nFLOATING_IP=${floatingAddress}\n`)
    // The hosts cannot reach Pebble's name server, so Traefik must not look up any record.
    writeFileSync(
      `${folder}/dns.env`,
      `HTTPREQ_ENDPOINT=${api}\nHTTPREQ_USERNAME=user\nHTTPREQ_PASSWORD=secret\nLEGO_DISABLE_CNAME_SUPPORT=true\n`,
    )
    const option = '--certificatesresolvers.letsencrypt.acme.dnschallenge.propagation.disablechecks=true'
    hosts.type('host2', `echo TRAEFIK_OPTIONS=${option} >>/opt/rollcall/compose/.env`)
    const options = '--entry-hook hetzner --hook-settings hook.env --dns-challenge httpreq --dns-credentials dns.env'
    await cluster.operate(
      `${pebble.variables} docker rollcall init --yes --https you@example.com ${options} root@host2`,
    )
    const labels = {
      'rollcall.backup': '1h',
      'traefik.http.routers.notes.tls.certresolver': 'letsencrypt',
      'traefik.http.routers.notes.tls.domains[0].main': '*.example.com',
    }
    notes.write('compose.override.yml', { services: { web: { labels } } })
    await notes.compose('up -d')
    const site = [
      '--cacert',
      pebble.rootFile,
      '--resolve',
      `any.example.com:443:${floatingAddress}`,
      'https://any.example.com',
    ]
    await until('the floating IP serves the site with HTTPS', () => curl(...site) === 'newest')
    await until('the hook has assigned the address', () => curl('-u', 'user:secret', api).includes('"server":7'))
  })

  it('starts again from a release archive, behind a load balancer', async () => {
    hosts.type('host2', `scripts/release.sh --images ${cluster.folder}/release`)
    for (const each of ['host1', 'host3'] as const) cluster.wipe(each)
    await cluster.operate(
      'docker rollcall init --yes --archive release/rollcall-docker-*.tar --load-balancer root@host1 root@host3',
    )
    assert.deepEqual(voters('host1'), ['host1', 'host3'])
    for (const each of ['host1', 'host3'] as const) await untilPage(each, '404 page not found\n')
  })

  it('gives a later host Traefik for the load balancer, with a key file for its login', async () => {
    cluster.wipe('host2')
    await host('add --identity user root@host2')
    await untilPage('host2', '404 page not found\n')
    assertMentions(await cluster.type('cat .docker/rollcall/settings.json'), 'keyFiles')
  })

  describe('a host over SSH', () => {
    let endLoan = () => {}
    before(() => {
      endLoan = cluster.lendSsh()
    })
    after(() => endLoan())

    machineContract(() => ({
      laptop: new SystemLaptop(),
      managementToken: cluster.network.managementToken,
      cutPower: (name) => void hosts.hosts('kill', name),
      boot: (name) => cluster.boot(name),
    }))
  })
})
