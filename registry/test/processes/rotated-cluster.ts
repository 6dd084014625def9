/** A secured cluster of real agents, as the operator who rotates its secrets sees it. */
import assert from 'node:assert/strict'
import { cpSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type RotationPhase, type RotationStatus, rotationPath } from '../../src/api/plugin/rotation.ts'
import { Cluster, freshAddresses, Host, run, until } from './cluster.ts'

const slow = 60_000

export const hostToken = ({ dataDir }: Host, name: string): string =>
  readFileSync(join(dataDir, 'security/tokens', name), 'utf8').trim()

export class RotatedCluster extends Cluster {
  management = ''

  /** Founds the cluster on the first host, and waits until all servers vote. */
  async found([first, ...others]: [Host, ...Host[]]): Promise<void> {
    const { code, output } = await run(['secure', 'init', `-data-dir=${first.dataDir}`, `-node=${first.name}`])
    assert.equal(code, 0, output)
    this.management = /Management token.*: (\S+)/.exec(output)?.[1] ?? ''
    first.words = ['-server']
    first.start()
    await until('the first tokens', () => existsSync(join(first.dataDir, 'security/tokens/distributed_client')), slow)
    await this.ask(first, 'PUT', '/v1/operator/autopilot/configuration', {
      CleanupDeadServers: false,
      ServerStabilizationTime: '1s',
      LastContactThreshold: '5s',
      MaxTrailingLogs: 250,
    })
    for (const host of others) await this.add(host, await this.joinToken(first, 'server'), first)
    await this.untilVoters(first, others.length + 1)
  }

  /** Sends a request with the management token. @throws unless the status is 200 */
  async ask<T>(host: Host, method: string, path: string, body?: unknown): Promise<T> {
    const target = `${path}${path.includes('?') ? '&' : '?'}token=${this.management}`
    const text = await (await host.http(method, target, body === undefined ? body : JSON.stringify(body))).text()
    return (text === '' ? undefined : JSON.parse(text)) as T
  }

  command(host: Host, ...words: string[]): ReturnType<typeof run> {
    return run(words, undefined, { CONSUL_HTTP_ADDR: `${host.address}:8500`, CONSUL_HTTP_TOKEN: this.management })
  }

  async joinToken(via: Host, Role: 'server' | 'client'): Promise<string> {
    return (await this.ask<{ Token: string }>(via, 'PUT', '/v1/rollcall/security/join-token', { Role })).Token
  }

  admit(host: Host, token: string, via: Host): ReturnType<typeof run> {
    return run(['secure', 'join', `-data-dir=${host.dataDir}`, `-node=${host.name}`, via.address, token])
  }

  async add(host: Host, token: string, via: Host): Promise<void> {
    const { code, output } = await this.admit(host, token, via)
    assert.equal(code, 0, output)
    host.words = [...(token.startsWith('server') ? ['-server'] : []), `-retry-join=${via.address}`]
    await this.startAndWait(host)
  }

  async startAndWait(host: Host): Promise<void> {
    host.start()
    await until(
      `${host.name} has caught up`,
      () => this.rotation(host).then(() => this.ask(host, 'GET', '/v1/catalog/nodes')),
      slow,
    )
  }

  async untilVoters(via: Host, count: number): Promise<void> {
    await until(`${count} voters`, async () => (await via.json<string[]>('/v1/status/peers')).length === count, slow)
  }

  async aliveMembers(via: Host): Promise<string[]> {
    const members = await this.ask<{ Name: string; Status: number }[]>(via, 'GET', '/v1/agent/members')
    return members.flatMap(({ Name, Status }) => (Status === 1 ? [Name] : [])).sort()
  }

  /** Kills the agent, and waits until `via` has marked it as failed. */
  async fail(host: Host, via: Host): Promise<void> {
    await host.process?.killNow()
    const hasFailed = async () => {
      const members = await this.ask<{ Name: string; Status: number }[]>(via, 'GET', '/v1/agent/members')
      return members.some(({ Name, Status }) => Name === host.name && Status === 4)
    }
    await until(`${host.name} has failed`, hasFailed, slow)
  }

  /** Kills and restarts the leader. */
  async restartLeader(via: Host): Promise<void> {
    const leader = await until('a leader', async () => {
      const address = await via.leader()
      return this.hosts.find((host) => host.runs && `${host.address}:8300` === address)
    })
    await leader.process?.killNow()
    await this.startAndWait(leader)
  }

  rotation(via: Host): Promise<RotationStatus> {
    return this.ask(via, 'GET', rotationPath)
  }

  /** Waits for the phase, and until the rotation waits for exactly these hosts. */
  untilPhase(via: Host, phase: RotationPhase, ...awaited: Host[]): Promise<RotationStatus> {
    const names = awaited.map(({ name }) => name).join()
    const reached = async () => {
      const status = await this.rotation(via)
      return status.Phase === phase && status.Waiting.map(({ Node }) => Node).join() === names ? status : undefined
    }
    return until(`the phase ${phase}, waiting for [${names}]`, reached, slow)
  }

  /** A host at another address with a copy of the stopped host's disk. */
  copyOf(host: Host): Host {
    const copy = new Host(host.name, freshAddresses(1)[0]!, join(this.folder, `copy${this.hosts.length}`))
    cpSync(host.dataDir, copy.dataDir, { recursive: true, filter: (path) => !/lock/.test(path) })
    copy.words = host.words
    this.hosts.push(copy)
    return copy
  }
}
