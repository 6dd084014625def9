/**
 * What a first user gets: `npm pack` and `init` on a laptop with BSD tools, for hosts with containerd's image store that run every step
 * of compose/Dockerfile. The base image is a minimal Debian with Node, because no public image can be pulled.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { assertMentions } from '../../mentions.ts'
import { BsdLaptop } from '../bsd-laptop.ts'
import { installCliPlugins } from '../cli-plugins.ts'
import { program } from '../deploy/proxied-site.ts'
import { floatingAddress, mountOwnOpt } from '../host-loss/entry-cluster.ts'
import { addresses, type HostName, Hosts, names, root, until } from '../hosts.ts'
import { startSshServer } from '../ssh-servers.ts'
import { importTraefik } from '../traefik.ts'

const baseImage = 'node:26-bookworm-slim'
const networks = {
  4: { gateway: '10.0.77.1', aliases: addresses },
  6: { gateway: 'fd77::1', aliases: { host1: 'fd77::22', host2: 'fd77::16', host3: 'fd77::17' } },
}

/** What runc says in a Proxmox LXC whose AppArmor profile is too strict for Docker. */
const runtimeError = 'open sysctl net.ipv4.ip_unprivileged_port_start file: reopen fd 8: permission denied'
const failingRuntime = `#!/bin/bash
[[ " $* " == *' create '* ]] || exec runc "$@"
until [[ $1 == --log || $# == 0 ]]; do shift; done
echo '{"level":"error","msg":"${runtimeError}"}' >"$2"
exit 1
`

describe('a first user', () => {
  const laptop = new BsdLaptop()
  const hosts = new Hosts('first', 'newest-containerd')
  const folder = dirname(hosts.disk('host1'))
  let mirror: ChildProcess | undefined

  before(async () => {
    laptop.setUp()
    mkdirSync(`${laptop.folder}/mirror`)
    await laptop.type(
      '(cd rollcall && npm pack --silent --pack-destination ..) && npm install --global ./rollcall-*.tgz',
    )
  })
  afterEach(() => {
    mirror?.kill()
    hosts.hosts('down')
  })
  after(() => laptop.remove())

  /** The hosts have Docker, Compose and the public images, and reach a Debian mirror. */
  async function startHosts(
    used: HostName[],
    { family, hasBuildx }: { family: 4 | 6; hasBuildx: boolean },
  ): Promise<void> {
    const { gateway, aliases } = networks[family]
    const archive = hosts.must(['test/docker/minimal-node-image.sh']).trim()
    hosts.up({ ROLLCALL_HOSTS_FAMILY: `${family}` })
    for (const host of names.filter((each) => !used.includes(each))) hosts.must(['scripts/hosts.sh', 'kill', host])
    hosts.environment.DOCKER_CONFIG = `${folder}/docker-config`
    installCliPlugins(`${folder}/docker-config`)
    if (!hasBuildx) {
      // This file also hides a Buildx that this machine has installed.
      rmSync(`${folder}/docker-config/cli-plugins/docker-buildx`, { force: true })
      symlinkSync('/bin/false', `${folder}/docker-config/cli-plugins/docker-buildx`)
    }
    const source = hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_mirror']).trim()
    const args = [gateway, `${laptop.folder}/mirror`, source, `/proc/${process.pid}/ns/net`]
    const command = [process.execPath, `${root}/test/docker/debian-mirror.ts`, ...args]
    const server = spawn('nsenter', [`--net=/run/netns/${hosts.set}-switch`, ...command], {
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    mirror = server
    await once(server.stdout, 'data')
    laptop.connect(hosts, aliases)
    for (const host of used) {
      hosts.type(host, mountOwnOpt)
      startSshServer(hosts, laptop.folder, host, `${folder}/programs:/usr/local/bin:/usr/sbin:/usr/bin`)
    }
    hosts.type('host1', `docker import ${archive} ${baseImage}`)
    for (const host of used.slice(1))
      hosts.type('host1', `docker save ${baseImage} | docker -H unix://${hosts.disk(host)}/run/docker.sock load`)
  }

  const builderOf = (image: string): string =>
    hosts.type('host1', `docker history --format {{.Comment}} ${image}`).includes('buildkit') ? 'BuildKit' : 'classic'

  /** Deploys a client on host1, which requests a page from a server on host2 by its name. */
  async function assertClusterWorks(): Promise<void> {
    const service = (host: HostName, source: string): object => ({
      ...program(source),
      deploy: { placement: { constraints: [`node.hostname == ${host}`] } },
    })
    const services = {
      client: service('host1', 'setInterval(() => {}, 1e6)'),
      server: service('host2', "http.createServer((_, response) => response.end('from host2')).listen(8000)"),
    }
    await laptop.type('mkdir -p site')
    writeFileSync(`${laptop.folder}/site/compose.yml`, JSON.stringify({ services }))
    await laptop.type('cd site && docker rollcall compose up -d')
    assert.equal(hosts.type('host2', "docker ps --filter name=^site- --format '{{.Names}}'"), 'site-server-1')
    const request = `fetch("http://server:8000").then((response) => response.text()).then(console.log)`
    const page = await until('the client reaches the server', () =>
      hosts.type('host1', `docker exec site-client-1 node -e '${request}'`),
    )
    assert.equal(page, 'from host2')
  }

  it('gets a working cluster with Buildx', async () => {
    await startHosts(['host1', 'host2'], { family: 4, hasBuildx: true })
    importTraefik(hosts, ['host1', 'host2'])
    await laptop.type(`docker-rollcall init --yes --floating-ip ${floatingAddress} root@host1 root@host2`)
    assert.equal(builderOf('rollcall/network'), 'BuildKit')
    await assertClusterWorks()
    assert.equal(await laptop.type(`curl -sS -o /dev/null -w '%{http_code}' http://${floatingAddress}/`), '404')
    const tools = 'restic version; restic-rest-server --version; ssh -V'
    hosts.type('host2', `docker run --rm --entrypoint sh rollcall/network -ec '${tools}'`)
  })

  it('gets a working cluster without Buildx, on hosts that have only IPv6', async () => {
    await startHosts(['host1', 'host2'], { family: 6, hasBuildx: false })
    await laptop.type('docker-rollcall init --yes root@host1 root@host2')
    assert.equal(builderOf('rollcall/network'), 'classic')
    await assertClusterWorks()
  })

  it('learns before the build that a host cannot start containers', async () => {
    const runtime = `${folder}/failing-runc`
    hosts.configure('host1', { runtimes: { failing: { path: runtime } }, 'default-runtime': 'failing' })
    writeFileSync(runtime, failingRuntime, { mode: 0o755 })
    await startHosts(['host1'], { family: 4, hasBuildx: true })
    const { code, output } = await laptop.try('docker-rollcall init --yes root@host1')
    assert.equal(code, 1)
    assertMentions(output, 'could not start a container on root@host1', runtimeError, 'LXC')
    assert.doesNotMatch(output, /disk space/)
    assert.equal(hosts.type('host1', 'docker ps -aq; docker images -q "rollcall/*"'), '')
  })
})
