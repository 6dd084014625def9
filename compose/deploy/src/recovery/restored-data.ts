/** The host's side of a restore: downloads a backup beside the present data, and then exchanges the two. */

import { hash } from 'node:crypto'
import fs from 'node:fs'
import { posix } from 'node:path'
import { removeAcls, stagedPathOf } from '../helper/moves/archive.ts'
import { publish } from '../helper/moves/renames.ts'
import { placeOf } from '../helper/moves/survey.ts'
import { isWithin } from '../helper/protocol.ts'
import type { Snapshot } from '../model/backups/snapshots.ts'
import { sizeText } from '../model/data-places.ts'
import { messageOf } from '../model/errors.ts'
import { directoryOf } from '../model/host-paths.ts'
import { changeId, stagingPath } from '../model/moves/move-paths.ts'
import type { MovedItem } from '../model/moves/move-record.ts'
import { downloadedManifest, manifestEntryOf, manifestsDirectory } from './backed-up-manifests.ts'
import type { RecoveryContext } from './context.ts'
import { type DataItem, rootOwnerOf, usersOf } from './data-items.ts'
import { movedItemOf, prepareSettingAside } from './old-data.ts'
import { runProgram } from './programs.ts'
import type { Repository } from './restic.ts'

export class RestoredData {
  readonly #context: RecoveryContext
  /** By the path of the item. */
  readonly #downloads = new Map<string, { item: DataItem; moved: MovedItem }>()
  readonly #stagings = new Set<string>()

  constructor(context: RecoveryContext) {
    this.#context = context
  }

  /** Changes no data. After a failure, another repository can be tried. */
  async download(
    project: string,
    repository: Repository,
    snapshot: Snapshot,
    items: readonly DataItem[],
  ): Promise<void> {
    const { root, host, restic } = this.#context
    const rootOwner = await rootOwnerOf(this.#context)
    if (rootOwner !== snapshot.rootOwner)
      throw new Error(
        `${host} maps users differently (userns-remap) than the host of the backup, so the service would not own its files. Choose another host with --host`,
      )
    const stagings = new Map<DataItem, string>()
    for (const item of items)
      stagings.set(item, await this.#createStaging(project, item, Number(rootOwner.split('.')[1])))
    this.#requireSpace(snapshot, items)
    for (const [item, staging] of stagings) {
      const target = `${root}${staging}/download`
      await restic.download(repository, snapshot.id, item.name, target)
      const [entry, other] = fs.readdirSync(target, { withFileTypes: true })
      if (entry === undefined || other !== undefined || !(entry.isFile() || entry.isDirectory()))
        throw new Error(`the backup of ${item.title} is not one file or directory`)
      const manifest = snapshot.hasManifests ? manifestEntryOf(project, item) : undefined
      if (manifest) await restic.download(repository, snapshot.id, manifestsDirectory, `${root}${staging}/manifests`)
      const part = manifest && downloadedManifest(`${root}${staging}/manifests`, item)
      const moved = {
        ...movedItemOf(item, staging),
        isFile: entry.isFile(),
        ...(part && { manifests: { from: manifest, to: manifest } }),
      }
      if (moved.isFile) fs.mkdirSync(`${root}${staging}/data`)
      fs.renameSync(`${target}/${entry.name}`, root + stagedPathOf(moved))
      fs.writeFileSync(`${root}${staging}/verified`, JSON.stringify(part ?? null))
      await runProgram(['sync', '--file-system', root + staging])
      this.#downloads.set(item.place.path, { item, moved })
    }
  }

  /** @returns the commands that remove the old data, or why nothing was changed @throws Error if the data may be incomplete */
  async swap(project: string): Promise<{ removals: string[] } | { refusal: string }> {
    const { root, engine, files, now } = this.#context
    const downloads = [...this.#downloads.values()]
    const items = downloads.map(({ item }) => item)
    const steps: { setAside(): void; removal: string }[] = []
    try {
      const users = await usersOf(this.#context, await engine.containers.list({}), items)
      const user = users.find(({ State }) => /^(running|paused|restarting)$/.test(State))
      if (user) return { refusal: `the container ${user.Names[0]?.slice(1)} is using the data. Stop the container` }
      if (downloads.length === 0 || !downloads.every(({ moved }) => fs.existsSync(root + stagedPathOf(moved))))
        return { refusal: 'the downloaded backup has vanished' }
      for (const item of items)
        steps.push(...[(await prepareSettingAside(this.#context, item, changeId(project, now()))) ?? []].flat())
      files.setSwapping(project, true)
    } catch (error) {
      return { refusal: messageOf(error) }
    }
    for (const step of steps) step.setAside()
    if (
      !publish(
        root,
        downloads.map(({ moved }) => moved),
      )
    )
      throw new Error('the downloaded backup has vanished')
    files.setSwapping(project, false)
    await this.discard()
    return { removals: steps.map(({ removal }) => removal) }
  }

  async discard(): Promise<void> {
    const { root } = this.#context
    for (const staging of this.#stagings)
      await runProgram(['rm', '--recursive', '--force', '--one-file-system', '--', root + staging])
    this.#stagings.clear()
    this.#downloads.clear()
  }

  /** The name is the same for each attempt, so that the download of a killed restore does not stay. */
  async #createStaging(project: string, { place, title }: DataItem, rootGroup: number): Promise<string> {
    const { root } = this.#context
    const { path, mountPoint, mountsBelow } = place
    if (mountsBelow.length > 0 || (place.type === 'file' && mountPoint === path))
      throw new Error(
        `${title} includes another mount at ${mountsBelow[0] ?? path}, which a restore never changes. Unmount it first`,
      )
    const staging = stagingPath(path, mountPoint === path, `restore-${hash('sha256', path).slice(0, 8)}`, 0)
    const projectDirectory = placeOf(root, directoryOf(project))
    if (projectDirectory.type === 'missing' && isWithin(path, projectDirectory.path)) {
      fs.mkdirSync(posix.dirname(root + projectDirectory.path), { recursive: true })
      fs.mkdirSync(root + projectDirectory.path, rootGroup === 0 ? 0o700 : 0o710)
      fs.chownSync(root + projectDirectory.path, -1, rootGroup || -1)
    }
    this.#downloads.delete(path)
    this.#stagings.add(staging)
    await runProgram(['rm', '--recursive', '--force', '--one-file-system', '--', root + staging])
    fs.mkdirSync(posix.dirname(root + staging), { recursive: true })
    fs.mkdirSync(root + staging, 0o700)
    removeAcls(root + staging)
    return staging
  }

  #requireSpace({ sizes }: Snapshot, items: readonly DataItem[]): void {
    const { root, host, usableSpace } = this.#context
    for (const group of Map.groupBy(items, ({ place }) => place.device).values()) {
      const { existing, mountPoint } = (group[0] as DataItem).place
      const [needed, usable] = [
        group.reduce((sum, { name }) => sum + (sizes[name] ?? 0), 0),
        usableSpace(root + existing),
      ]
      if (needed > usable)
        throw new Error(
          `the backup needs ${sizeText(needed)} in ${mountPoint} on ${host}, which can spare only ${sizeText(usable)}. Free some space, or choose another host with --host`,
        )
    }
  }
}
