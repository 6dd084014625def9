/**
 * Types the commands of the manual on three Docker hosts, page by page, as they are printed, and compares what comes out. Pages are independent of
 * each other; those with the same beginning share a test file, and the files can run side by side.
 */
import assert from 'node:assert/strict'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { stepsOf } from '../manual/manual-page.ts'
import { typeStep } from '../manual/type-step.ts'
import { HostShell } from './host-shell.ts'
import { addresses, copyHostFiles, type HostName, Hosts, names, root } from './hosts.ts'

/** The state before the first command: the containers of scripts/join.sh, a real Consul, or nothing but Docker. */
type Beginning = 'joined' | 'consul' | 'docker'

function beginningOf(text: string): Beginning {
  if (text.includes('<!-- begins with three hosts -->')) return 'joined'
  return text.includes('<!-- with consul -->') ? 'consul' : 'docker'
}

const pages = readdirSync(join(root, 'docs'))
  .filter((name) => name.endsWith('.md'))
  .map((name) => `docs/${name}`)
  .concat('README.md')
  .map((page) => ({ page, text: readFileSync(join(root, page), 'utf8') }))
  .filter(({ text }) => !text.includes('<!-- typed beside') && stepsOf(text).some(({ host }) => host !== 'debian'))

/** Tests of all pages with this beginning. */
export function typePages(beginning: Beginning): void {
  const hosts = new Hosts(`manual-${beginning}`)
  let folder = ''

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

  for (const { page, text } of pages) {
    if (beginningOf(text) !== beginning || !page.includes(process.env.PAGE ?? '')) continue
    it(`${page} says what comes out`, async () => {
      hosts.removeContainers()
      for (const host of names) {
        // An earlier page may have changed the settings of Docker.
        if (hosts.type(host, 'cat /etc/docker/daemon.json') !== '{}') {
          hosts.configure(host, {})
          hosts.hosts('restart', host)
        }
        rmSync(join(folder, host), { recursive: true, force: true })
        copyHostFiles(join(folder, host))
      }
      const shells = new Map(names.map((host) => [host as string, new HostShell(hosts, host, join(folder, host))]))
      try {
        if (beginning === 'joined') {
          for (const [host, shell] of shells) {
            const { code, output, errors } = await shell.type(`scripts/join.sh ${host === 'host1' ? '' : '10.0.77.22'}`)
            assert.equal(code, 0, output + errors)
          }
        }
        if (beginning === 'consul') {
          const program = hosts.must(['scripts/peer-consul.sh']).trim()
          for (const [host, shell] of shells) await shell.type(consulService(program, host as HostName))
          await shells.get('host1')?.type('until consul kv put color blue; do sleep 0.2; done')
        }
        for (const step of stepsOf(text).filter(({ host }) => shells.has(host)))
          await typeStep(step, shells.get(step.host) as HostShell, page)
      } finally {
        if (beginning === 'consul') for (const shell of shells.values()) await shell.type('systemctl stop consul')
        for (const shell of shells.values()) shell.close()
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
