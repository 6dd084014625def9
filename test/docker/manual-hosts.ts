/**
 * Types the commands of the manual on three Docker hosts, page by page, as they are printed, and compares what comes out. Pages are independent of
 * each other; those with the same beginning share a test file, and the files can run side by side.
 */
import assert from 'node:assert/strict'
import { cpSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { OpenShell } from '../manual/open-shell.ts'
import { pages } from '../manual/pages.ts'
import { typeStep } from '../manual/type-step.ts'
import { addresses, composeConfig, copyHostFiles, type HostName, Hosts, names, root, until } from './hosts.ts'
import { startSshServer, startSshServers } from './ssh-servers.ts'

const example = 'compose/examples/counter'

/** Tests of all pages with this beginning. */
export function typePages(beginning: 'joined' | 'consul' | 'docker'): void {
  const hosts = new Hosts(`manual-${beginning}`)
  let folder = ''
  /** The previous page has left the cluster as it was. */
  let isReusable = false

  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'rollcall-manual-'))
    hosts.up()
    hosts.images()
    for (const host of names) hosts.type(host, 'docker tag rollcall/redis redis')
  })
  after(() => {
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  const beginAnew = () => {
    hosts.removeContainers()
    for (const host of names) {
      // An earlier page may have changed the settings of Docker.
      if (hosts.type(host, 'cat /etc/docker/daemon.json') !== '{}') {
        hosts.configure(host, {})
        hosts.hosts('restart', host)
      }
      rmSync(join(folder, host), { recursive: true, force: true })
      copyHostFiles(join(folder, host))
      cpSync(join(root, example), join(folder, host, example), { recursive: true })
    }
    if (beginning !== 'joined') return
    for (const host of names)
      hosts.type(host, `${folder}/${host}/scripts/join.sh ${host === 'host1' ? '--insecure' : addresses.host1}`)
    hosts.untilVotingAndSaved()
  }
  const removeAddedContainers = async () => {
    const ours = 'docker ps -aq --filter label=com.docker.compose.project=rollcall'
    for (const host of names) hosts.type(host, `docker ps -aq | grep -vxFf <(${ours}) | xargs -r docker rm -fv`)
    await until('the services of the previous page are gone', () => {
      assert.deepEqual(Object.keys(hosts.get('host1', '/v1/catalog/services')), ['consul'])
      return true
    })
  }
  let sshPrograms: string | undefined
  /** Returns the command that lets host1 log in to the other hosts. The installer writes to their /opt, which must not be the machine's. */
  const enableSsh = () => {
    for (const host of ['host2', 'host3'] as const) hosts.type(host, 'mount -t tmpfs none /opt')
    const keys = join(folder, 'ssh')
    // The servers of an earlier page end if their host restarts.
    if (sshPrograms) for (const host of ['host2', 'host3'] as const) startSshServer(hosts, keys, host)
    sshPrograms ??= startSshServers(hosts, keys)
    const own = mkdtempSync(join(folder, 'docker-'))
    // `docker rollcall connect` writes to Docker's configuration.
    cpSync(composeConfig(), join(own, 'docker'), { recursive: true })
    return `export DOCKER_CONFIG=${own}/docker PATH=${sshPrograms}:$PATH`
  }
  const openShell = (host: HostName) =>
    new OpenShell(join(folder, host), hosts.environment, [join(root, 'scripts/hosts.sh'), 'run', host, '--'])

  const chosen = pages
    .filter((page) => page.beginning === beginning && page.steps.some(({ host }) => host !== 'debian'))
    .sort((a, b) => Number(b.onlyAddsContainers) - Number(a.onlyAddsContainers))
  for (const { path, steps, onlyAddsContainers } of chosen) {
    it(`${path} says what comes out`, async () => {
      const reuses = isReusable
      isReusable = false
      if (reuses) await removeAddedContainers()
      else beginAnew()
      const shells = new Map(names.map((host) => [host as string, openShell(host)]))
      try {
        if (steps.some(({ command }) => command.includes(' root@host'))) await shells.get('host1')?.type(enableSsh())
        if (beginning === 'consul') {
          const program = hosts.must(['scripts/peer-consul.sh']).trim()
          for (const [host, shell] of shells) await shell.type(consulService(program, host as HostName))
          await shells.get('host1')?.type('until consul kv put color blue; do sleep 0.2; done')
        }
        for (const step of steps.filter(({ host }) => shells.has(host)))
          await typeStep(step, shells.get(step.host) as OpenShell, path)
        isReusable = onlyAddsContainers
      } finally {
        if (beginning === 'consul') for (const shell of shells.values()) await shell.type('systemctl stop consul')
        for (const shell of shells.values()) await shell.close()
      }
    })
  }
}

/** Starts a server of Consul on that host, and has `systemctl` stop and start it, as where Consul is a service. */
function consulService(program: string, host: HostName): string {
  const options = `-server -bootstrap-expect=3 -data-dir=consul-data -bind=${addresses[host]} -retry-join=${addresses.host1}`
  // First in PATH: node_modules/.bin has a `consul` of our own.
  return `PATH=${dirname(program)}:$PATH
    systemctl() {
      case $1 in
        start) consul agent ${options} >consul.log 2>&1 & consul=$! ;;
        stop) kill $consul && wait $consul ;;
      esac
      true
    }
    systemctl start consul`
}
