/** Real agents on loopback addresses. Each host has just enough of an engine to hand out the agent's files. */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import { join } from 'node:path'
import type { Client } from 'registry/client'
import { connect } from 'registry/connect'
import { Cluster, type Host, run } from '../../../registry/test/processes/cluster.ts'
import { until } from '../../../test/until.ts'
import { Logins } from '../../deploy/src/cli/access/logins.ts'
import type { KnownHost } from '../../deploy/src/cli/access/settings.ts'

export class LoopbackHosts {
  readonly cluster: Cluster
  managementToken = ''
  readonly #engines: http.Server[] = []

  constructor(size: number) {
    this.cluster = new Cluster(size)
    for (const host of this.cluster.hosts) this.#engines.push(engineOf(host).listen(this.#socketOf(host)))
  }

  /** The first hosts become servers, and the others client agents. */
  async startSecured(servers: number): Promise<void> {
    const [first, ...others] = this.cluster.hosts as [Host, ...Host[]]
    const { output } = await run(['secure', 'init', `-data-dir=${first.dataDir}`, `-node=${first.name}`])
    this.managementToken = /Management token.*: (\S+)/.exec(output)?.[1] ?? assert.fail(output)
    first.start('-server', '-bootstrap-expect=1')
    await until('the tokens of the first host', () => this.tokenOf(first, 'distributed_client'))
    for (const [index, host] of others.entries()) {
      const Role = index + 1 < servers ? 'server' : 'client'
      const token = await this.manager.security.joinToken({ Role })
      const joined = await run([
        'secure',
        'join',
        `-data-dir=${host.dataDir}`,
        `-node=${host.name}`,
        first.address,
        token,
      ])
      assert.equal(joined.code, 0, joined.output)
      host.start(...(Role === 'server' ? ['-server'] : []), `-retry-join=${first.address}`)
    }
    for (const host of others)
      await until(`${host.name} follows`, () => this.clientAt(host, this.managementToken).catalog.nodes())
    await until(
      'the votes',
      async () => (await this.manager.operator.health()).Servers.filter(({ Voter }) => Voter).length === servers,
    )
  }

  get manager(): Client {
    return this.clientAt(this.cluster.host(1), this.managementToken)
  }

  /** As the plugin's settings list the hosts. */
  get knownHosts(): KnownHost[] {
    return this.cluster.hosts.map((host) => ({ name: host.name, url: `unix://${this.#socketOf(host)}` }))
  }

  clientAt({ address }: Host, token: string): Client {
    return connect({ address: `${address}:8500`, token }, {})
  }

  tokenOf({ dataDir }: Host, program: string): string {
    return readFileSync(join(dataDir, 'security/tokens', program), 'utf8').trim()
  }

  newLogins(): Logins {
    return new Logins(false, (url) => {
      const host = this.cluster.hosts.find((each) => url === `unix://${this.#socketOf(each)}`) ?? assert.fail(url)
      const nothing = async (): Promise<void> => {}
      return {
        docker: () => dial({ path: this.#socketOf(host) }),
        agent: () => dial({ host: host.address, port: 8500 }),
        login: nothing,
        prompt: nothing,
        close: nothing,
      }
    })
  }

  async end(): Promise<void> {
    for (const engine of this.#engines) engine.close().closeAllConnections()
    await this.cluster.end()
  }

  #socketOf({ name }: Host): string {
    return join(this.cluster.folder, `${name}.sock`)
  }
}

async function dial(target: net.NetConnectOpts): Promise<net.Socket> {
  const socket = net.connect(target)
  await once(socket, 'connect')
  return socket
}

function engineOf({ name, address, dataDir }: Host): http.Server {
  const bodies: Record<string, unknown> = {
    '/containers/json': [{ Id: 'agent' }],
    '/containers/agent/json': { Config: { Env: [`NODE_NAME=${name}`, `PUBLIC_IP=${address}`] }, HostConfig: {} },
  }
  return http.createServer((request, response) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'http://host')
    const file = searchParams.get('path')?.replace('/data', dataDir)
    if (file === undefined) response.end(JSON.stringify(bodies[pathname] ?? {}))
    else if (existsSync(file)) response.end(`name\0\0${readFileSync(file, 'utf8')}\0\0`)
    else response.writeHead(404).end('{}')
  })
}
