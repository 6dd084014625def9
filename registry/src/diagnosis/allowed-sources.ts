/** What an agent tells about its check of sources, in `DebugConfig` of `GET /v1/agent/self`. */

/** Whether the agent refuses unknown public addresses. A network with the prefix length 0 allows them all. */
export function refusesInternet({ AllowFrom: networks }: Record<string, unknown>): boolean {
  return Array.isArray(networks) && !networks.some((network) => String(network).endsWith('/0'))
}
