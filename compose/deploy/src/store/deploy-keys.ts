/** All keys of deployments at one moment. A version is the index of a key's last change, or 0 for a missing key. */
import { type Client, textOf } from 'registry/client'
import type { Index } from 'registry/model'
import { type JobState, jobNameIn, parseJob } from 'registry/scheduled-jobs'
import { inRegistry, prefix } from 'rollcall-core/store/in-registry'

type Pair = Awaited<ReturnType<Client['kv']['list']>>['value'][number]

export async function readDeployKeys({ kv }: Client): Promise<DeployKeys> {
  return new DeployKeys((await inRegistry(() => kv.list(prefix, { consistent: true }))).value)
}

export class DeployKeys {
  readonly #pairs: Map<string, Pair>

  constructor(pairs: readonly Pair[]) {
    this.#pairs = new Map(pairs.map((pair) => [pair.Key.slice(prefix.length), pair]))
  }

  get hostMarks(): string[] {
    return [...this.#below('drained/'), ...this.#below('abandoned/')].map(({ Key }) => Key)
  }

  get backupSettingsVersion(): Index {
    return this.#versionOf('backup-settings')
  }

  imageVersion(reference: string): Index {
    return this.#versionOf(`images/${reference}`)
  }

  volumeVersion(name: string): Index {
    return this.#versionOf(`volumes/${name}`)
  }

  /** Covers the record and the revisions. */
  projectVersion(project: string): string {
    return `${this.#versionOf(`projects/${project}`)} ${this.#versionOf(`revisions/${project}`)}`
  }

  isLocked(project: string): boolean {
    return Boolean(this.#pairs.get(`locks/${project}`)?.Session)
  }

  /** Whether hosts may have plans for the project's backups, failover or scheduled jobs. */
  usesRecovery(project: string): boolean {
    const record = this.#pairs.get(`projects/${project}`)
    return record !== undefined && /"(recoveryHosts|failovers|scheduledJobs)"/.test(textOf(record))
  }

  /** The state of an unreadable key is undefined. */
  jobs(project: string): [service: string, JobState | undefined][] {
    return this.#below(`jobs/${project}/`).map((pair) => [jobNameIn(pair.Key)?.service ?? '', parseJob(textOf(pair))])
  }

  ownerships(project: string): string[] {
    return this.#below(`failover/${project}/`).map(textOf)
  }

  #versionOf(key: string): Index {
    return this.#pairs.get(key)?.ModifyIndex ?? 0
  }

  #below(folder: string): Pair[] {
    return [...this.#pairs].flatMap(([key, pair]) => (key.startsWith(folder) ? pair : []))
  }
}
