/**
 * What a host announces about the containers of its Compose services, so that other hosts can replace one replica with another while
 * this host is unavailable. Pure.
 */
import { type Meta, metaCapacity, textAsMeta, textInMeta } from './meta-text.ts'

/** With the value `false`, says that clients must never get another replica than they have asked for. */
export const interchangeableLabel = 'rollcall.interchangeable'

export interface Replica {
  /** The first twelve digits of the container's id. */
  id: string
  service: string
  /** The container runs, and has passed its health check if it has a check. */
  isReady: boolean
  /** The container has no data, and no label gives it an identity. */
  isInterchangeable: boolean
}

/** Adds as many replicas to the Meta as fit. */
export function withReplicas(meta: Meta, replicas: readonly Replica[]): Meta {
  const lines = replicas.map(
    ({ id, service, isReady, isInterchangeable }) =>
      `${id} ${service} ${isReady ? 'r' : ''}${isInterchangeable ? 'i' : ''};`,
  )
  const text = lines.join('').slice(0, metaCapacity(meta))
  return { ...meta, ...textAsMeta('replicas', text.slice(0, text.lastIndexOf(';') + 1)) }
}

/** Invalid lines are skipped. */
export function readReplicas(meta: Meta | null | undefined): Replica[] {
  return textInMeta('replicas', meta)
    .split(';')
    .flatMap((line) => {
      const [, id, service = '', flags = ''] = /^(\w{12}) ([\w.-]+) (\w*)( |$)/.exec(line) ?? []
      if (id === undefined) return []
      return { id, service, isReady: flags.includes('r'), isInterchangeable: flags.includes('i') }
    })
}
