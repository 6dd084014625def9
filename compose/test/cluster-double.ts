/** Hosts with just enough of an engine and an agent for the plugin to log in, and an `ssh` that only prints a configuration. */

import assert from 'node:assert/strict'
import childProcess from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import http, { type IncomingMessage, type ServerResponse } from 'node:http'
import { syncBuiltinESMExports } from 'node:module'
import net from 'node:net'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { promisify } from 'node:util'
import type { TunnelHostShape } from 'registry/network-peers'
import { parseSshUrl } from '../deploy/src/cli/access/host-access.ts'
import { Logins } from '../deploy/src/cli/access/logins.ts'

export const tokens = {
  management: '00000000-0000-0000-0000-00000000000a',
  deploy: '00000000-0000-0000-0000-00000000000d',
  shared: '00000000-0000-0000-0000-00000000000e',
  host: '00000000-0000-0000-0000-00000000000f',
}

export interface MachineDouble {
  name: string
  address: string
  isDown?: boolean
  /** Accepts connections, but does not respond. */
  isSilent?: boolean
  hasLeader?: boolean
  /** The agent has the previous release, and so issues no token. */
  isOutdated?: boolean
  hasSharedToken?: boolean
}

export class ClusterDouble {
  readonly directory = mkdtempSync(join(tmpdir(), 'rollcall-access-'))
  readonly environment = { DOCKER_CONFIG: this.directory, DOCKER_HOST: `unix://${this.directory}/none` }
  /** By the host in an ssh URL. */
  readonly machines: Record<string, MachineDouble> = {}
  gossip: { Name: string; Addr: string; Status: number; Tags?: Record<string, string> }[] = []
  catalog: { Node: string; Address: string; isExternal?: boolean }[] = []
  readonly tunnelHosts: TunnelHostShape[] = []
  isSecured = false
  readonly logins: string[] = []
  readonly receivedTokens = new Set<unknown>()
  readonly writes: { host: string; path: string; body: unknown }[] = []
  readonly #execFile = childProcess.execFile
  /** By host. */
  readonly #sshConfigurations = new Map<string, string>()
  readonly #servers: http.Server[] = []

  constructor() {
    // A script would cost hundreds of processes. `ssh.test.ts` runs the real program.
    const ssh = async (file: string, args: string[]) => {
      assert.deepEqual([file, ...args.slice(0, -1)], ['ssh', '-G', '--'])
      const [host = '', user = userInfo().username] = args.at(-1)!.split('@').reverse()
      return { stdout: `user ${user}\n${this.#sshConfigurations.get(host) ?? `hostname ${host}\n`}` }
    }
    childProcess.execFile = Object.assign(this.#execFile.bind(childProcess), { [promisify.custom]: ssh }) as never
    syncBuiltinESMExports()
  }

  join(name: string, address: string): MachineDouble {
    this.gossip.push({ Name: name, Addr: address, Status: 1 })
    this.catalog.push({ Node: name, Address: address })
    this.machines[address] = { name, address }
    return this.machines[address]
  }

  /** @param Endpoint empty for a host behind NAT */
  joinTunnel(name: string, subnet: number, Endpoint = ''): MachineDouble {
    this.tunnelHosts.push({ Name: name, PublicKey: '', Subnet: `10.210.${subnet}.0/24`, Port: 51820, Endpoint })
    return this.join(name, `10.210.${subnet}.1`)
  }

  /** Adds lines to the output of `ssh -G HOST`. */
  configure(host: string, lines: string): void {
    this.#sshConfigurations.set(host, `hostname ${host}\n${lines}\n`)
  }

  alias(name: string, hostname: string, machine: MachineDouble): void {
    this.#sshConfigurations.set(name, `hostname ${hostname}\n`)
    this.machines[name] = machine
  }

  newLogins(): Logins {
    return new Logins(false, (url) => {
      this.logins.push(url)
      const path = join(this.directory, `${this.#servers.length}`)
      const machine = this.machines[parseSshUrl(url).host]
      const server = http.createServer((request, response) => machine && this.#answer(machine, request, response))
      this.#servers.push(server.listen(path))
      const dial = async () => {
        if (!machine || machine.isDown) throw new Error('No route to host')
        const socket = net.connect(path)
        await once(socket, 'connect')
        return socket
      }
      return { docker: dial, agent: dial, login: async () => {}, prompt: async () => {}, close: () => {} }
    })
  }

  close(): void {
    childProcess.execFile = this.#execFile
    syncBuiltinESMExports()
    for (const server of this.#servers) server.close().closeAllConnections()
    rmSync(this.directory, { recursive: true })
  }

  async #answer(machine: MachineDouble, request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { pathname: path, searchParams } = new URL(request.url ?? '', 'http://host')
    const send = (body: unknown, status = 200) => void response.writeHead(status).end(JSON.stringify(body))
    const token = request.headers['x-consul-token']
    this.receivedTokens.add(token)
    if (machine.isSilent) return
    if (path.endsWith('/archive')) {
      const saved =
        searchParams.get('path') === '/data/deploy-token' ? machine.hasSharedToken && tokens.shared : tokens.host
      return this.isSecured && saved ? void response.end(`name\0\0${saved}\n\0\0`) : send({}, 404)
    }
    if (path === '/v1/rollcall/people' && machine.isOutdated) return send('', 404)
    if (path === '/v1/acl/token/self') return send({ Description: 'made by the user' })
    const mayUseHostToken = request.method === 'GET' || path === '/v1/rollcall/people'
    const allowed = path.startsWith('/v1/acl/')
      ? [tokens.management]
      : [tokens.management, tokens.deploy, tokens.shared, ...(mayUseHostToken ? [tokens.host] : [])]
    if (this.isSecured && /^\/v1\/(?!status)/.test(path) && !allowed.includes(`${token}`)) return send('denied', 403)
    if (request.method === 'PUT') {
      this.writes.push({ host: machine.name, path, body: await json(request) })
      return send({ SecretID: tokens.deploy })
    }
    if (/catalog|health|peers/.test(path) && !searchParams.has('stale')) return send('No cluster leader', 500)
    const bodies: Record<string, unknown> = {
      '/containers/json': [{ Id: 'agent' }],
      '/containers/agent/json': { Config: { Env: [`NODE_NAME=${machine.name}`, `PUBLIC_IP=${machine.address}`] } },
      '/v1/status/leader': machine.hasLeader === false ? '' : '192.0.2.1:8300',
      '/v1/agent/members': this.gossip,
      '/v1/rollcall/network/peers': { Hosts: this.tunnelHosts, Devices: [] },
      '/v1/catalog/nodes': this.catalog,
      '/v1/health/state/any': this.catalog.filter(({ isExternal }) => !isExternal),
    }
    send(bodies[path] ?? [])
  }
}
