/** The 404 for a path without an endpoint, in the words of Consul 1.14. Parts of Consul that Rollcall lacks are named. */
import { type HttpResponse, text } from '../response.ts'

const absentParts: readonly [paths: RegExp, sentence: string][] = [
  [
    /^\/v1\/((agent\/)?connect|peerings?|(ex|im)ported-services|internal\/service-virtual-ip)(\/|$)/,
    "This endpoint is part of Consul's service mesh, which Rollcall does not support.",
  ],
  [
    /^\/v1\/(namespaces?|partitions?|operator\/(license|area|segment|utilization|audit-hash))(\/|$)/,
    'This endpoint is part of Consul Enterprise, which Rollcall does not support.',
  ],
]

export function unknownPathResponse(path: string): HttpResponse {
  if (!path.includes('/v1/')) {
    return text(404, "Invalid URL path: if attempting to use the HTTP API, ensure the path starts with '/v1/'")
  }
  const sentence = absentParts.find(([paths]) => paths.test(path))?.[1]
  return text(
    404,
    `Invalid URL path: not a recognized HTTP API endpoint${sentence === undefined ? '' : `. ${sentence}`}`,
  )
}
