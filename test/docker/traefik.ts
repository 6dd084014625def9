/** A real Traefik, and Debian's Pebble as its ACME server. */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync, openSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type HostName, type Hosts, until } from './hosts.ts'

/** No image can be pulled on these hosts. */
export function importTraefik(hosts: Hosts, names: readonly HostName[]): void {
  const program = hosts.must(['scripts/tools/peer-traefik.sh']).trim()
  const context = join(hosts.disk('host1'), '../traefik-image')
  mkdirSync(context, { recursive: true })
  writeFileSync(`${context}/Dockerfile`, 'FROM node:26-bookworm-slim\nCOPY traefik /\nENTRYPOINT ["/traefik"]\n')
  hosts.must(['cp', program, `${context}/traefik`])
  for (const host of names) hosts.type(host, `DOCKER_BUILDKIT=0 docker build -q -t traefik:v3 ${context}`)
}

/** Gives all hosts the image rollcall/entry. */
export function buildEntryImage(hosts: Hosts): void {
  buildEntryBase(hosts, 'node:keepalived')
  hosts.type('host1', 'NODE_IMAGE=node:keepalived scripts/images.sh entry')
  hosts.copyImages('entry')
}

/** Gives host1 a base image for rollcall/entry. The Dockerfile would install these packages with apt, which the hosts cannot reach. */
export function buildEntryBase(hosts: Hosts, tag: string): void {
  const context = join(dirname(hosts.disk('host1')), 'entry-image')
  mkdirSync(context, { recursive: true })
  hosts.must(['cp', hosts.must(['test/docker/debian-image.sh', 'keepalived', 'curl']).trim(), `${context}/files.tar`])
  writeFileSync(`${context}/Dockerfile`, 'FROM node:26-bookworm-slim\nADD files.tar /\n')
  hosts.type('host1', `DOCKER_BUILDKIT=0 docker build -q -t ${tag} ${context}`)
}

const address = '10.0.77.1'

/** Runs behind the switch, so that it survives the loss of any host. `scripts/hosts.sh down` ends it. */
export class Pebble {
  readonly #hosts: Hosts
  readonly #folder: string
  /** The certificate of the authority that issues the sites' certificates. */
  readonly rootFile: string
  /** For scripts/join.sh. */
  readonly variables: string

  constructor(hosts: Hosts) {
    this.#hosts = hosts
    this.#folder = join(dirname(hosts.disk('host1')), 'pebble')
    this.rootFile = `${this.#folder}/root.pem`
    this.variables = `ACME_SERVER=https://${address}:14000/dir ACME_CA_FILE=${this.#folder}/acme.pem`
  }

  /**
   * Certificates last 20 days, so Traefik renews them whenever it starts.
   * @param siteAddress the address to which all names lead
   */
  async start(siteAddress: string): Promise<void> {
    const [hosts, folder] = [this.#hosts, this.#folder]
    hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_need yes pebble:pebble openssl:openssl'])
    hosts.must(['ip', '-n', `${hosts.set}-switch`, 'address', 'replace', `${address}/24`, 'dev', 'br0'])
    mkdirSync(folder, { recursive: true })
    const pebble = {
      ...{ listenAddress: `${address}:14000`, managementListenAddress: `${address}:15000`, httpPort: 80, tlsPort: 443 },
      ...{ certificate: 'acme.pem', privateKey: 'acme.key', certificateValidityPeriod: 20 * 86_400 },
    }
    writeFileSync(`${folder}/pebble.json`, JSON.stringify({ pebble }))
    const subject = ['-subj', '/CN=acme', '-addext', `subjectAltName=IP:${address}`]
    const files = ['-keyout', `${folder}/acme.key`, '-out', `${folder}/acme.pem`]
    hosts.must(['openssl', 'req', '-x509', '-newkey', 'rsa:2048', '-nodes', ...subject, ...files])
    const unused = ['-http01', '-https01', '-tlsalpn01', '-defaultIPv6'].flatMap((flag) => [flag, ''])
    this.#spawn(
      'pebble-challtestsrv',
      '-dns01',
      '127.0.0.1:8053',
      '-management',
      '127.0.0.1:8055',
      '-defaultIPv4',
      siteAddress,
      ...unused,
    )
    this.#spawn('pebble', '-config', 'pebble.json', '-dnsserver', '127.0.0.1:8053')
    const curl = ['curl', '-fsS', '--noproxy', '*', '--cacert', `${folder}/acme.pem`, '-o', this.rootFile]
    await until('Pebble responds', () => behindSwitch(hosts, ...curl, `https://${address}:15000/roots/0`).code === 0)
  }

  /** Lets one name lead to another address than all other names. */
  setRecord(host: string, target: string): void {
    const curl = ['curl', '-fsS', '--noproxy', '*', '-d', JSON.stringify({ host, addresses: [target] })]
    for (const action of ['clear-a', 'add-a'])
      assert.equal(behindSwitch(this.#hosts, ...curl, `http://127.0.0.1:8055/${action}`).code, 0)
  }

  #spawn(program: string, ...args: string[]): ChildProcess {
    const log = openSync(`${this.#folder}/${program}.log`, 'a')
    const env = { ...process.env, PEBBLE_VA_NOSLEEP: '1', PEBBLE_WFE_NONCEREJECT: '0', PEBBLE_AUTHZREUSE: '0' }
    const words = ['netns', 'exec', `${this.#hosts.set}-switch`, program, ...args]
    const child = spawn('ip', words, { cwd: this.#folder, env, stdio: ['ignore', log, log] })
    child.unref()
    return child
  }
}

/** Runs a command on a machine in the hosts' network that is no host. */
export const behindSwitch = (hosts: Hosts, ...words: string[]) =>
  hosts.script(['ip', 'netns', 'exec', `${hosts.set}-switch`, ...words])
