/** The list and the question of `docker rollcall prune`. Pure. */

import { sizeText } from 'registry/size-text'
import { timeText } from 'rollcall-core/model/backups/backup-order'
import { timeOfOldCopy } from 'rollcall-core/model/moves/move-paths'
import type { Leftover } from 'rollcall-recovery/cleanup/leftovers'
import { table } from './tables.ts'

export interface Item extends Omit<Leftover, 'kind'> {
  projects: string[]
  kind: 'image' | Leftover['kind']
  host: string
  /** Whether the item is old data that has no writes of its own. */
  isRedundant: boolean
}

const kindTitles: Record<Item['kind'], string> = {
  image: 'image',
  volume: 'old volume',
  path: 'old data',
  repository: 'backups',
}

const isOldData = ({ kind }: Item): boolean => kind === 'volume' || kind === 'path'
export const mayBeOnlyCopy = ({ kind, isRedundant }: Item): boolean => kind !== 'image' && !isRedundant
const totalOf = (items: readonly Item[]): string => sizeText(items.reduce((sum, { size }) => sum + size, 0))

export function describeItems(items: readonly Item[]): string {
  const header = ['PROJECT', 'TYPE', 'HOST', 'NAME', 'SIZE', 'SET ASIDE', 'COPY']
  const hasImages = items.some(({ kind }) => kind === 'image')
  const redundant = items.filter(({ isRedundant }) => isRedundant)
  const unique = items.filter((item) => isOldData(item) && mayBeOnlyCopy(item))
  const repositories = items.filter(({ kind }) => kind === 'repository')
  return [
    `${table([header, ...items.map(rowOf).sort()])}\n`,
    `Total: ${totalOf(items)}${hasImages ? ', or less if images share layers' : ''}.`,
    redundant.length > 0 &&
      `Redundant: ${totalOf(redundant)}. A move or a handover has copied this data completely, and that copy still exists.${redundant.length < items.length ? ' To delete only this data, add --redundant.' : ''}`,
    unique.length > 0 && `Other old data: ${totalOf(unique)}. This data can have writes that exist nowhere else.`,
    repositories.length > 0 &&
      `Backups: ${totalOf(repositories)}. The backups belong to removed projects, and can be the last copy of their data.`,
  ]
    .filter(Boolean)
    .join('\n')
}

export function questionAbout(items: readonly Item[]): string {
  const onlyCopies = items.filter(mayBeOnlyCopy)
  return `Delete all of these permanently${onlyCopies.length > 0 ? `, including ${onlyCopiesText(onlyCopies)}` : ''}?`
}

export const keptItemsText = (kept: readonly Item[]): string =>
  `Keeping ${onlyCopiesText(kept)}. To delete such data too, add --allow-data-loss.`

const onlyCopiesText = ({ length }: readonly Item[]): string =>
  `${length} ${length === 1 ? 'item' : 'items'} that may be the only copy`

function rowOf(item: Item): string[] {
  const { projects, kind, host, name, size, isRedundant } = item
  const setAsideAt = isOldData(item) ? timeOfOldCopy(name) : undefined
  return [
    projects.join(', '),
    kindTitles[kind],
    host,
    name,
    sizeText(size),
    setAsideAt === undefined ? '-' : timeText(setAsideAt),
    isRedundant ? 'redundant' : mayBeOnlyCopy(item) ? 'may be the only copy' : '-',
  ]
}
