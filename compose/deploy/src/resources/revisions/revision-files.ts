/** The files of one project's revisions on the hosts. Keeps a helper container on each host that it uses. */

import { hash } from 'node:crypto'
import type { Host } from 'rollcall-core/engine/hosts'
import { PluginError, Refusal } from 'rollcall-core/model/errors'
import type { ProjectMount } from 'rollcall-core/model/placement/project-data'
import type { Contents, KeptMount, ServiceEntry, ServiceRevision } from 'rollcall-core/model/revision'
import { contentsOf } from 'rollcall-core/model/revision'
import { storedFormat, storedJson } from 'rollcall-core/model/stored-json'
import * as z from 'zod/mini'
import type { Cluster } from '../../engine/cluster.ts'
import type { HostDisk } from '../../helper/host-disk.ts'
import { HostSessions } from '../../helper/host-sessions.ts'
import { manifestEntryOf } from '../files/project-files.ts'

export type OpenDisk = (host: Host, name: string) => HostDisk

export interface StoredRevision {
  revision: ServiceRevision
  text: string
  /** A host whose copy is intact. */
  host: Host
}

export const textOfRevision = (revision: ServiceRevision): string =>
  JSON.stringify({ format: storedFormat, ...revision })
export const hashOfText = (text: string): string => hash('sha256', text)

const missing = 'is missing'

export class RevisionFiles {
  readonly #cluster: Cluster
  readonly #project: string
  readonly #disks: HostSessions<HostDisk>
  readonly #warnings = new Set<string>()

  constructor(cluster: Cluster, project: string, open: (host: Host) => HostDisk) {
    this.#cluster = cluster
    this.#project = project
    this.#disks = new HostSessions(open)
  }

  /** Lets other work use the same helper. */
  diskOf(host: Host): HostDisk {
    return this.#disks.of(host)
  }

  /** Starts the helpers together instead of one after the other. */
  prepare(hosts: readonly Host[]): void {
    for (const host of hosts) this.#disks.of(host).prepare()
  }

  /** @throws Refusal if a host lacks the helper's image */
  async requireHelpers(hosts: readonly Host[]): Promise<void> {
    await Promise.all(hosts.map((host) => this.#disks.of(host).call('lackedContents', this.#project, [])))
  }

  /** Stores the files that the host has at `source`. */
  async keepMount(host: Host, { source, ...mount }: ProjectMount & { source: string }): Promise<KeptMount> {
    const manifest = manifestEntryOf({ project: this.#project, adoptedDirectory: undefined }, mount)
    return {
      ...mount,
      files: (await this.#disks.of(host).call('keepMount', this.#project, source, manifest)) ?? undefined,
    }
  }

  /** Gives the host a complete copy. */
  async write(stored: StoredRevision, to: Host): Promise<void> {
    if (stored.host !== to) await this.copyContents(this, stored, to)
    await this.#disks.of(to).call('writeRevision', this.#project, stored.text)
  }

  /** Gives the host the contents of the mounted files. @param source can belong to another project */
  async copyContents(source: RevisionFiles, { revision, host: from }: StoredRevision, to: Host): Promise<void> {
    const target = this.#disks.of(to)
    const contents = await target.call('lackedContents', this.#project, contentsOf(revision))
    if (contents.length > 0)
      await target.feed(source.contents(from, contents), 'receiveContents', this.#project, contents)
  }

  contents(host: Host, contents: Contents): AsyncIterable<Buffer> {
    return this.#disks.of(host).stream('sendContents', this.#project, contents)
  }

  /**
   * Reads the first intact copy. Drops the hosts with a damaged copy from the entry if another host has an intact copy.
   * @param withContents whether the content of the mounted files must be intact as well
   * @throws Refusal if no copy is intact
   */
  async read(number: number, service: string, entry: ServiceEntry, withContents: boolean): Promise<StoredRevision> {
    const { hosts } = this.#cluster
    const faults: string[] = []
    const damaged: string[] = []
    let isAltered = false
    for (const name of entry.hosts) {
      const host = hosts.all.find((each) => each.name === name)
      try {
        if (host === undefined) throw new Refusal(`${name} is not in the cluster`)
        if (hosts.failureOf(host)) throw hosts.failureOf(host)
        const result = await this.#readFrom(host, service, entry.hash, withContents)
        if (typeof result === 'string') {
          damaged.push(name)
          isAltered ||= result !== missing
          throw new Refusal(`the copy on ${name} ${result}`)
        }
        // A host that was replaced under its former name has no copies, and gets them with the next deployment.
        if (isAltered)
          this.#warnOnce(`revision ${number} of ${service} comes from ${name}, because ${faults.join(', and ')}.`)
        entry.hosts = entry.hosts.filter((each) => !damaged.includes(each))
        return result
      } catch (error) {
        if (!(error instanceof PluginError)) throw error
        faults.push(error.message)
      }
    }
    throw new Refusal(
      `revision ${number} of ${service} is unusable: ${faults.join(', and ') || 'no host has a copy'}. Choose another revision, or deploy from the project's directory.`,
    )
  }

  async has(host: Host, hash: string): Promise<boolean> {
    return (await this.#disks.of(host).call('readRevision', this.#project, hash)) !== null
  }

  prune(host: Host, keptHashes: readonly string[]): Promise<void> {
    return this.#disks.of(host).call('pruneRevisions', this.#project, keptHashes)
  }

  /** Never fails. */
  close(): Promise<void> {
    return this.#disks.close()
  }

  #warnOnce(text: string): void {
    if (!this.#warnings.has(text)) this.#cluster.log(`Warning: ${text}`)
    this.#warnings.add(text)
  }

  /** @returns what is wrong with the copy, or the copy */
  async #readFrom(host: Host, service: string, hash: string, withContents: boolean): Promise<StoredRevision | string> {
    const disk = this.#disks.of(host)
    const text = await disk.call('readRevision', this.#project, hash)
    if (text === null) return missing
    if (hashOfText(text) !== hash) return 'is damaged or was altered'
    const schema = z.object({ project: z.literal(this.#project), service: z.literal(service) })
    const revision = storedJson<ServiceRevision>(
      text,
      schema,
      `the copy on ${host.name}`,
      'The registry names a wrong file',
    )
    const lacked = withContents ? await disk.call('lackedContents', this.#project, contentsOf(revision)) : []
    return lacked.length > 0 ? 'has a mounted file that is missing, damaged or altered' : { revision, text, host }
  }
}
