/** Stores a long text in a service's Meta, split over the keys `PREFIX-1`, `PREFIX-2` and so on. Pure. */
export type Meta = Readonly<Record<string, string>>

/** The longest value of Meta. Meta also holds at most 64 pairs, and a host's public key uses one pair. */
const valueLength = 512
const valuesMax = 63

/** The number of characters that fit beside these pairs. */
export function metaCapacity(used: Meta = {}): number {
  return (valuesMax - Object.keys(used).length) * valueLength
}

export function textAsMeta(prefix: string, text: string): Meta {
  const values = text.match(new RegExp(`.{1,${valueLength}}`, 'g')) ?? []
  return Object.fromEntries(values.map((value, at) => [`${prefix}-${at + 1}`, value]))
}

export function textInMeta(prefix: string, meta: Meta | null | undefined): string {
  return Array.from({ length: valuesMax }, (_, at) => meta?.[`${prefix}-${at + 1}`] ?? '').join('')
}
