/** The rows of the table of endpoints, and inputs that exceed the limits that they have in common. */
import { bodyLimitDefault } from '../../src/http/body.ts'
import { endpointSections } from '../../src/http/endpoints.ts'
import { httpSettingsDefault } from '../../src/http/http-options.ts'

export interface EndpointRow {
  /** `GET /v1/kv/:key` */
  title: string
  method: string
  /** The path, with an ID in place of the name. */
  path: string
  bodyMax: number
}

export const endpointRows: readonly EndpointRow[] = endpointSections
  .flatMap(({ endpoints }) => endpoints.flatMap(Object.entries))
  .map(([title, { bodyLimit }]) => {
    const [method = '', path = ''] = title.replace(/:\w+$/, '11111111-2222-3333-4444-555555555555').split(' ')
    return { title, method, path, bodyMax: bodyLimit?.(httpSettingsDefault).bytes ?? bodyLimitDefault }
  })

export const repeated = (count: number, each: (at: number) => string, separator = '&'): string =>
  Array.from({ length: count }, (_, at) => each(at)).join(separator)

/** Valid JSON with a known field around the brackets. */
export const deepJson = (levels: number): string => `{"Config":{"a":${'['.repeat(levels)}${']'.repeat(levels)}}}`
