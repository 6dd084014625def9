/**
 * `FailoverBench` in the state of a recording in `test/released`: the keys, the catalog, the files, the volumes, the containers and
 * the time. The engines also answer with the recorded images and networks. The kernel's fences are a table in memory.
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { recoveryService } from 'registry/backup-reports'
import type { Millis } from 'registry/model'
import type { FailoverContext } from 'rollcall-recovery/failover/failover-context'
import type { RecoveryContext } from 'rollcall-recovery/host/context'
import type { Restic } from 'rollcall-recovery/restic/restic'
import type {
  RecordedDeployment,
  RecordedProcesses,
  RecordedProject,
  RecordedRecovery,
} from '../../test/released/recorded-deployment.ts'
import { restoreFiles } from '../../test/released/recorded-files.ts'
import { recorded, releases } from '../../test/released/releases.ts'
import type { Resources } from '../deploy/src/resources/resources.ts'
import { streamOf } from './connections.ts'
import type { EngineDouble } from './engine-double.ts'
import { FailoverBench } from './failover-bench.ts'
import { converseInProcess } from './helper-in-process.ts'
import { restoreHostData } from './recorded-data.ts'

type BenchRecording = RecordedProject & { recovery: RecordedProcesses & Partial<Pick<RecordedRecovery, 'bucket'>> }

export type RecoveryRecording = RecordedDeployment & { commit: string; recovery: RecordedRecovery }

/** The releases that were recorded with revisions, backups and a standby. */
export const recoveryRecordings: readonly RecoveryRecording[] = releases.flatMap(({ commit }) => {
  const deployment = recorded(commit, 'deployment') as RecordedDeployment | undefined
  return deployment?.recovery ? { ...deployment, commit, recovery: deployment.recovery } : []
})

export class RecordedBench extends FailoverBench {
  /** The last call for each fence, by host. */
  readonly fences = new Map<string, { unit: string; addresses: readonly string[]; duration: Millis }>()
  /** The warnings and errors of the recovery processes. */
  readonly problems: string[] = []
  /** The directory that has the objects of the S3 bucket. */
  readonly bucket: string = this.rootOf('bucket')
  readonly #recording: BenchRecording
  readonly #restic: Restic
  readonly #receivers = new Map<string, (datagram: Buffer) => void>()

  /** @param restic reads and writes the recorded repositories */
  constructor(recording: BenchRecording, restic: Restic) {
    super()
    this.#recording = recording
    this.#restic = restic
    this.time = recording.recovery.at
  }

  /** Also starts today's recovery process on the standby and on the owner. */
  async load(unit = 'db'): Promise<void> {
    const { keys, recovery } = this.#recording
    for (const [key, text] of Object.entries(keys)) await this.agent.put(key, text)
    restoreFiles(this.bucket, recovery.bucket?.files ?? [])
    for (const engine of this.engines) {
      this.#loadHost(engine)
      this.#answerFromRecording(engine)
      for (const Service of recovery.hosts[engine.name]!.services)
        await this.agent.json(
          '/v1/catalog/register',
          'PUT',
          JSON.stringify({ Node: engine.name, Address: '192.0.2.1', Service }),
        )
    }
    // The owner would disarm a standby whose process has not yet looked at its backups.
    const { standby, owner } = await this.ownership(unit)
    for (const host of [standby, owner]) {
      await this.startProcess(host)
      const { failovers } = this.processes.get(host)!.process
      // The first round inspects the container, and the second round prepares the standby.
      for (let round = 0; round < 2; round++) await failovers.read().then(() => failovers.settled())
    }
  }

  /** The path on this machine of a path in a container of the service. */
  pathIn(host: string, service: string, path: string): string {
    const { Mounts } = this.containerOn(host as never, service) ?? assert.fail(`${host} does not run ${service}`)
    const mount = Mounts.find(({ Destination }) => `${path}/`.startsWith(`${Destination}/`)) ?? assert.fail(path)
    return this.rootOf(host) + mount.Source + path.slice(mount.Destination.length)
  }

  /** The directory of a repository that a host receives. @param url that of rest-server, or a local path */
  receivedRepository(url: string): string {
    if (url.startsWith('/')) return url
    const { host, pathname } = new URL(url.replace(/^rest:/, ''))
    return (this.restic.servers.get(host) ?? assert.fail(url)).directory + pathname
  }

  textIn(host: string, service: string, path: string): string {
    return fs.readFileSync(this.pathIn(host, service, path), 'utf8')
  }

  override contextOf(host: string): RecoveryContext {
    const subnet = this.#recording.recovery.hosts[host]?.privateNetwork.IPAM?.Config?.[0]?.Subnet ?? assert.fail(host)
    return {
      ...super.contextOf(host),
      address: subnet.replace('.0/24', '.253'),
      restic: this.#restic,
      log: (level, message) => void (level !== 'info' && this.problems.push(`${host}: ${message}`)),
    }
  }

  override failoverPartsOf(host: string): Pick<FailoverContext, 'clock' | 'fences' | 'openHeartbeatLink'> {
    const { address } = this.contextOf(host)
    return {
      ...super.failoverPartsOf(host),
      fences: {
        check: async () => {},
        set: async (unit, addresses, duration) => void this.fences.set(host, { unit, addresses, duration }),
        remove: async () => void this.fences.delete(host),
      },
      openHeartbeatLink: (receive) => {
        this.#receivers.set(address, receive)
        return {
          send: (peer, datagram) => this.#receivers.get(peer)?.(datagram),
          close: () => this.#receivers.delete(address),
        }
      },
    }
  }

  override withFiles<T extends Resources>(resources: T): T {
    super.withFiles(resources).files.converse = (host, container, conversation) =>
      converseInProcess(this.rootOf(host.name), container, conversation)
    return resources
  }

  #loadHost(engine: EngineDouble): void {
    const root = this.rootOf(engine.name)
    const host = this.#recording.hosts[engine.name]!
    const recovery = this.#recording.recovery.hosts[engine.name]!
    restoreHostData(this.contextOf(engine.name), host.files, recovery)
    restoreFiles(`${root}/var/lib/rollcall-backups`, recovery.repositories)
    restoreFiles(`${root}/run/rollcall-permits`, recovery.permits)
    engine.networks.splice(0, Infinity, recovery.privateNetwork, ...host.networks)
    for (const volume of host.volumes) engine.createVolume(volume)
    for (const { summary, inspection } of [...host.containers, ...recovery.containers]) {
      const { Name, Config, HostConfig, NetworkSettings } = structuredClone(inspection)
      if (Name === `/${recoveryService}`) continue
      const container = engine.create(Name.slice(1), { ...Config, HostConfig } as never)
      Object.assign(container, { Id: summary.Id, ImageID: summary.ImageID, NetworkSettings })
      if (summary.State === 'running') engine.start(container)
    }
    engine.onChange()
  }

  /** The engine double knows only one image and one network. */
  #answerFromRecording(double: EngineDouble): void {
    const { images, privateNetwork } = this.#recording.recovery.hosts[double.name]!
    const networks = [privateNetwork, ...this.#recording.hosts[double.name]!.networks]
    const answerTo = (path: string): object | undefined => {
      const [, image, network] = /\/images\/(.+)\/json|\/networks\/([^/?]+)/.exec(decodeURIComponent(path)) ?? []
      return image
        ? images.find(
            ({ Id, RepoTags }) => Id === image || RepoTags?.some((tag) => [image, `${image}:latest`].includes(tag)),
          )
        : networks.find(({ Id, Name }) => [Id, Name].includes(network ?? ''))
    }
    const connect = double.engine.bind(double)
    double.engine = (usesSockets) => {
      const engine = connect(usesSockets)
      const open = engine.open.bind(engine)
      engine.open = async (request) => {
        const response = await open(request)
        const answer = request.method === 'GET' && answerTo(request.path)
        if (!answer) return response
        const { statusCode, headers } = response
        return Object.assign(streamOf(JSON.stringify(answer)), { statusCode, headers }) as never
      }
      return engine
    }
  }
}
