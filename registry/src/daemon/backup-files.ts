/**
 * The files in which a server keeps its backups. Their names say whose they are and when they were made, so that several servers may share
 * a folder. None touches a file of another cluster, or of another host that the cluster has.
 */
import { mkdir, readdir, unlink } from 'node:fs/promises'
import { join } from 'node:path'
import { getSystemErrorMessage } from 'node:util'
import { writeUserFile } from '../client/node/user-file.ts'
import type { UndeletedFile } from '../diagnosis/own-facts.ts'
import { parseRfc3339, rfc3339Time } from '../formats/go-time.ts'
import type { Millis } from '../model.ts'

interface BackupOwner {
  datacenter: string
  node: string
  /** The cluster's id, so that the backups of a lost cluster are not replaced by those of its successor. */
  cluster: string
}

export class BackupFiles {
  readonly #folder: string
  readonly #datacenter: string
  readonly #before: string
  readonly #after: string

  constructor(folder: string, { datacenter, node, cluster }: BackupOwner) {
    this.#folder = folder
    this.#datacenter = datacenter
    this.#before = beginningOf(datacenter, node)
    this.#after = `-${cluster.slice(0, 8)}.snap`
  }

  /**
   * When the backups were made, by the wall clock, the oldest first. Those from after `now` were made while the clock was ahead: they count
   * as the oldest, or else they would replace every new one.
   */
  async times(now: Millis): Promise<Millis[]> {
    const own = (await this.#ofCluster()).filter(({ name }) => name.startsWith(this.#before))
    const times = own.map(({ at }) => at).sort((one, other) => one - other)
    return [...times.filter((at) => at > now), ...times.filter((at) => at <= now)]
  }

  /** The file has its name only once it is on the disk and `check` has read it. */
  async write(
    at: Millis,
    pieces: AsyncIterable<Uint8Array>,
    check: (bytes: AsyncIterable<Uint8Array>) => Promise<void>,
  ): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 })
    const temporaryName = `${this.#before}unverified${this.#after}.part`
    await writeUserFile(join(this.#folder, this.#nameOf(at)), pieces, { verify: check, temporaryName })
  }

  /**
   * Deletes all but the newest ones. Once there are that many, older ones go, too, that have the name of a host or datacenter that was
   * renamed or is gone: no other server would delete them.
   * @param hosts the names that the cluster has now
   * @returns the first file that stays; undefined: none does
   */
  async prune(keep: number, now: Millis, hosts: readonly string[]): Promise<UndeletedFile | undefined> {
    const times = await this.times(now)
    const keptSince = times.length < keep ? Number.NEGATIVE_INFINITY : Math.min(...times.slice(-keep))
    const owners = hosts.map((host) => beginningOf(this.#datacenter, host))
    const isOwned = (name: string) => [this.#before, ...owners].some((beginning) => name.startsWith(beginning))
    const orphans = (await this.#ofCluster()).filter(({ name, at }) => at < keptSince && !isOwned(name))
    let failure: UndeletedFile | undefined
    for (const name of [...times.slice(0, -keep).map((at) => this.#nameOf(at)), ...orphans.map(({ name }) => name)]) {
      const file = join(this.#folder, name)
      await unlink(file).catch(({ code, errno, message }: NodeJS.ErrnoException) => {
        // Another server may have been quicker.
        if (code !== 'ENOENT')
          failure ??= { file, reason: errno === undefined ? message : getSystemErrorMessage(errno) }
      })
    }
    return failure
  }

  /** `rollcall-dc1-host1-20261122T100539Z-e3c1a9d0.snap` */
  #nameOf(at: Millis): string {
    return `${this.#before}${rfc3339Time(at).replaceAll(/[-:]/g, '')}${this.#after}`
  }

  async #ofCluster(): Promise<{ name: string; at: Millis }[]> {
    const names = await readdir(this.#folder).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return []
      throw error
    })
    return names.flatMap((name) => {
      const at = name.endsWith(this.#after) ? timeOf(name.slice(0, -this.#after.length)) : undefined
      return at === undefined ? [] : [{ name, at }]
    })
  }
}

/** @param name without the id of the cluster */
function timeOf(name: string): Millis | undefined {
  const parts = /^rollcall-[\w.]+-[\w.]+-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z$/.exec(name)
  if (parts === null) return undefined
  const [, year, month, day, hour, minute, second] = parts
  return parseRfc3339(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`)
}

const beginningOf = (datacenter: string, node: string) => `rollcall-${plain(datacenter)}-${plain(node)}-`

/** Replaces characters that a file system or a shell would interpret. */
const plain = (name: string) => name.replaceAll(/[^\w.]/g, '_')
