import assert from 'node:assert/strict'
import { type HostName, type Hosts, until } from './hosts.ts'

/**
 * Records the container events of a host that is about to be upgraded.
 * @returns an assertion that the DNS standby stayed until the new registry had started. An upgrade removes an unusable standby earlier.
 */
export function watchDnsStandby(hosts: Hosts, host: HostName): () => Promise<void> {
  const options = "--filter event=start --filter event=destroy --format '{{.Action}} {{.Actor.Attributes.name}}'"
  const pid = hosts.type(host, `docker events --since $(date +%s.%N) ${options} >/run/events 2>&1 </dev/null & echo $!`)
  const events = () => hosts.type(host, "grep -oE '^start .*registry.1$|^.* rollcall-dns-standby$' /run/events")
  return async () => {
    await until('three events of the standby and the registry', () => events().split('\n').length >= 3)
    hosts.type(host, `kill ${pid}`)
    assert.match(events(), /start rollcall-dns-standby\nstart \S*registry.1\ndestroy rollcall-dns-standby/)
  }
}
