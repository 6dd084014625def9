/**
 * The host's side of the protocol. It changes files only after all content has arrived, so a lost connection changes nothing.
 * The files that have arrived by then stay in a staging directory, and the next synchronization does not ask for them again.
 */

import { createHash } from 'node:crypto'
import {
  appendFileSync,
  chmodSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmdirSync,
  rmSync,
} from 'node:fs'
import { isWithin, toBuffer } from 'rollcall-core/files/byte-paths'
import { resolveBelow } from 'rollcall-core/files/examine'
import { projectsDirectory } from 'rollcall-core/model/host-paths'
import { type Channel, ChannelClosed } from 'rollcall-core/protocol/channel'
import {
  type Hashes,
  type Listing,
  type LocalEntry,
  type Progress,
  protocolVersion,
  type Request,
  type TreeName,
} from 'rollcall-core/protocol/file-sync'
import { applySteps, recover, setOwner } from './apply.ts'
import { changesOf } from './changes.ts'
import { examineHostPaths } from './host-paths.ts'
import { Manifest } from './manifest.ts'
import { planSteps } from './plan.ts'
import { hashOf, Tree } from './tree.ts'

/** Returns when the file systems of the tree have written everything to disk. */
type Flush = (tree: TreeName) => void

/** Answers requests until the channel closes. @param base the directory that holds the mounts `host`, `project`, `projects` and `adopted` */
export async function serve(channel: Channel, base: string, flush: Flush): Promise<void> {
  try {
    await channel.send(protocolVersion)
    for (;;) {
      const request = await channel.receive<Request>()
      if (request.action === 'examine') {
        await channel.send(examineHostPaths(`${base}/${request.root}`, request.paths, request.projectDirectory))
      } else if (request.action === 'synchronize') {
        // With userns-remap, older versions of runc open the source of a mount as the container's root.
        setOwner(`${base}/project`, { uid: 0, gid: request.rootGroup })
        chmodSync(`${base}/project`, request.rootGroup === 0 ? 0o700 : 0o710)
        await channel.send(await synchronize(channel, base, request.tree, flush))
      } else if (request.action === 'list-adopted') {
        const file = resolveBelow(`${base}/host`, `${projectsDirectory}/${request.project}/adopted-manifest.json`)
        const mounts = file.rest.length > 0 ? [] : new Manifest(`${base}/host${file.existing}`).dataMounts
        await channel.send(mounts.map(({ path }) => `/${toBuffer(path)}`))
      } else if (request.action === 'flush') {
        flush('project')
        await channel.send(true)
      } else {
        if (readdirSync(`${base}/project`).length === 0) rmdirSync(`${base}/projects/${request.project}`)
        await channel.send(true)
      }
    }
  } catch (error) {
    if (!(error instanceof ChannelClosed)) throw error
  }
}

async function synchronize(channel: Channel, base: string, name: TreeName, flush: Flush): Promise<Progress> {
  const root = `${base}/${name}`
  const staging = `${base}/project/${name}-incoming`
  const stagedFile = (path: string) => `${staging}/${createHash('sha256').update(path).digest('hex')}`
  const manifest = new Manifest(`${base}/project/${name}-manifest.json`)
  recover(new Tree(root), manifest, stagedFile)
  manifest.save()
  let isInterrupted = false
  try {
    await channel.send(manifest.hashes satisfies Hashes)
    const { mounts, entries, isPartial = false, otherMounts = [], checkout } = await channel.receive<Listing>()
    const local = new Map(entries)
    const unlisted = [...manifest.copies].filter(([path]) => otherMounts.some((mount) => isWithin(path, mount)))
    const otherContents = new Set(unlisted.map(([, { content }]) => content))
    for (const [, { content }] of entries) otherContents.delete(content)
    manifest.hashes = [
      ...manifest.hashes.filter(([, hash]) => otherContents.has(hash)),
      ...entries.flatMap(([, { stamp, content }]): Hashes => (stamp ? [[stamp, content]] : [])),
    ]
    const listing = { mounts, local, isPartial, otherMounts, checkout: checkout ?? { id: '' } }
    const received = new Set<string>()
    // Containers keep writing during a transfer, so each transfer is followed by a new plan.
    for (;;) {
      const tree = new Tree(root)
      const plan = planSteps({ tree, manifest, ...listing, isAdopted: name === 'adopted' })
      if (plan.unreadable !== undefined) return { failure: 'unreadable', path: plan.unreadable }
      const wanted = plan.steps
        .filter((step) => step.action === 'write' && step.entry.type === 'file' && !received.has(step.path))
        .map(({ path }) => path)
        .filter((path) => !(isStaged(stagedFile(path), local.get(path) as LocalEntry) && received.add(path)))
      if (wanted.length === 0) {
        const skipped = applySteps(tree, manifest, plan, stagedFile, () => flush(name))
        const { report } = plan
        // A plugin of version 1 sends no checkout, and shows only the skipped paths.
        const unshown = checkout === undefined ? [...report.kept, ...report.keptData] : []
        const steps = plan.steps.filter(({ path }) => !skipped.includes(path))
        return { ...report, ...changesOf(steps, tree, mounts), skipped: [...report.skipped, ...skipped, ...unshown] }
      }
      mkdirSync(staging, { recursive: true })
      await channel.send({ wanted } satisfies Progress)
      let changed: string | undefined
      for (const path of wanted) {
        if (!(await receiveFile(channel, stagedFile(path), local.get(path) as LocalEntry))) changed ??= path
        received.add(path)
      }
      if (changed !== undefined) return { failure: 'changed', path: changed }
    }
  } catch (error) {
    isInterrupted = error instanceof ChannelClosed
    throw error
  } finally {
    if (manifest.pending.size === 0 && !isInterrupted) rmSync(staging, { recursive: true, force: true })
  }
}

const isStaged = (file: string, { content }: LocalEntry): boolean => existsSync(file) && hashOf(file) === content

/** @returns whether the content is what the listing announced */
async function receiveFile(channel: Channel, file: string, { size, content }: LocalEntry): Promise<boolean> {
  const hash = createHash('sha256')
  const descriptor = openSync(file, 'w', 0o600)
  try {
    for await (const chunk of channel.bytes(size)) {
      hash.update(chunk)
      appendFileSync(descriptor, chunk)
    }
  } finally {
    closeSync(descriptor)
  }
  return hash.digest('base64') === content
}
