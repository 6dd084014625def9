/** Delays the frames of one cable of the hosts' switch. Not every kernel has netem, so the frames pass `wirefilter`, which ends with the switch. */
import { existsSync } from 'node:fs'
import { dirname } from 'node:path'
import type { Hosts } from '../docker/hosts.ts'

/** The arguments are the namespace of the switch, a folder, and the round trip. */
const addDelay = `source scripts/tools/debian.sh && debian_need yes vde_switch:vde-switch wirefilter:vde-wirefilter
  ip -n "$1" link add "delay$3" up type bridge
  for side in near far; do ip -n "$1" tuntap add "$side$3" mode tap; done
  ip -n "$1" link set "near$3" master "delay$3" up
  ip -n "$1" link set "far$3" master br0 up
  exec </dev/null >"$2/delay$3.log" 2>&1
  ip netns exec "$1" vde_switch --daemon --hub --tap "near$3" --sock "$2/hub$3"
  ip netns exec "$1" setsid -f sh -c 'sleep infinity | wirefilter -v "$0" -d "$1"' "$2/hub$3:tap://far$3" $(($3 / 2))`

/** @param cable the name of the switch's port @param roundTrip in milliseconds; 0 removes the delay */
export function delayCable(hosts: Hosts, cable: string, roundTrip: number): void {
  const namespace = `${hosts.set}-switch`
  const folder = dirname(hosts.disk('host1'))
  if (roundTrip > 0 && !existsSync(`${folder}/hub${roundTrip}`))
    hosts.must(['bash', '-ec', addDelay, 'delay', namespace, folder, `${roundTrip}`])
  hosts.must(['ip', '-n', namespace, 'link', 'set', cable, 'master', roundTrip > 0 ? `delay${roundTrip}` : 'br0'])
}
