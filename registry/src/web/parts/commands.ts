/** Commands to paste into a shell, where names and addresses of users are only text. */
import type { AgentApi } from '../../agent/agent-api.ts'
import { addressText } from '../../io/address.ts'

/** Addresses on which the HTTP API listens; without those of Unix sockets. */
function httpHosts(api: Pick<AgentApi, 'configuration'>): string[] {
  const { HTTPAddrs } = api.configuration()
  const addresses = Array.isArray(HTTPAddrs) ? HTTPAddrs.map(String) : []
  // Drops the brackets of IPv6 addresses.
  return addresses.flatMap((each) => /^tcp:\/\/\[?(.*?)\]?:\d+$/.exec(each)?.[1] ?? [])
}

/** Whether the API listens for other hosts, too. */
export function isReachedFromOutside(api: Pick<AgentApi, 'configuration'>): boolean {
  return httpHosts(api).some((host) => !/^(127\.|::1$|localhost$)/.test(host))
}

/** Where programs on the agent's host reach its HTTP API. */
export function agentUrl(api: Pick<AgentApi, 'configuration'>): string {
  const { HTTPPort } = api.configuration()
  const [host = ''] = httpHosts(api)
  const reached = ['', '0.0.0.0', '::'].includes(host) ? '127.0.0.1' : host
  return `http://${addressText({ host: reached, port: Number(HTTPPort) || 8500 })}`
}

/** The `curl` command, with the token if the API needs one, from the variable that Consul's command reads. */
export function curl({ acl }: Pick<AgentApi, 'acl'>): string {
  return acl.enabled ? 'curl -H "X-Consul-Token: $CONSUL_HTTP_TOKEN"' : 'curl'
}
