/** Chooses what the overview shows where there is no room for everything. */
import type { ProjectStatus } from '../../../api/project-shapes.ts'
import type { Tone } from '../../../diagnosis/health.ts'

/** Up to `max` items, in their order: the unhealthy ones are chosen first, then the first of the others. */
export function chosen<Item>(items: readonly Item[], max: number, toneOf: (item: Item) => Tone): readonly Item[] {
  if (items.length <= max) return items
  const unwell = items.filter((item) => toneOf(item) !== 'good').slice(0, max)
  const well = items.filter((item) => toneOf(item) === 'good').slice(0, max - unwell.length)
  const both = new Set([...unwell, ...well])
  return items.filter((item) => both.has(item))
}

export function worst(tones: readonly Tone[]): Tone {
  return tones.includes('bad') ? 'bad' : tones.includes('warn') ? 'warn' : 'good'
}

export const urgency = (status: ProjectStatus | ''): Tone => (status === 'passing' || status === '' ? 'good' : 'bad')
