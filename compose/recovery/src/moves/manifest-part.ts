/** Carries over what the manifest knows about an item, so that `up` still tells the user's files from those that a container has written. */

import { isWithin } from 'rollcall-core/files/byte-paths'
import type { ManifestEntry } from 'rollcall-core/model/moves/move-record'
import type { Mount } from 'rollcall-core/protocol/file-sync'
import { type Copy, Manifest } from '../files/manifest.ts'

/** The paths are relative to the item, and start with a slash unless they are empty. */
export interface ManifestPart {
  copies: [string, Copy][]
  dataMounts: Mount[]
}

export function manifestPartOf(root: string, { file, path: top }: ManifestEntry): ManifestPart {
  const { copies, dataMounts } = new Manifest(root + file)
  return {
    copies: [...copies]
      .filter(([path]) => isWithin(path, top))
      .map(([path, copy]) => [path.slice(top.length), { ...copy, stamp: undefined }]),
    dataMounts: dataMounts
      .filter(({ path }) => isWithin(path, top))
      .map((mount) => ({ ...mount, path: mount.path.slice(top.length) })),
  }
}

export function addManifestPart(root: string, { file, path: top }: ManifestEntry, part: ManifestPart): void {
  const manifest = new Manifest(root + file)
  manifest.copies = new Map([
    ...[...manifest.copies].filter(([path]) => !isWithin(path, top)),
    ...part.copies.map(([path, copy]) => [top + path, copy] as const),
  ])
  manifest.dataMounts = [
    ...manifest.dataMounts.filter(({ path }) => !isWithin(path, top)),
    ...part.dataMounts.map((mount) => ({ ...mount, path: top + mount.path })),
  ]
  manifest.save()
}
