/**
 * At boot, Docker starts deployed containers before this process can answer their DNS queries, and the next name server would deny the
 * names of containers on other hosts. The systemd unit of `scripts/installer/host/systemd-units.ts` therefore adds routing rules that drop the queries
 * for other name servers, so that the clients ask again. The unit removes the rules after a minute, unless this process has done so. Pure.
 */
import type { Millis } from 'registry/model'
import { type Subnet, subnetText } from '../../subnet.ts'
import type { Command } from '../network-plan.ts'

/** Also in `scripts/installer/host/systemd-units.ts`. */
const priority = 4210

/** Docker tries three name servers for four seconds each. The hold must outlast the queries that the listener has missed. */
export const holdAfterStart: Millis = 9_000

export const holdFileOf = (privateKeyFile: string): string => `${privateKeyFile}.hold`

/** Lines for `ip -batch`. */
export const holdLines = (subnets: readonly Subnet[]): string[] =>
  subnets.map((subnet) => `rule add priority ${priority} from ${subnetText(subnet)} ipproto udp dport 53 blackhole`)

export const holdRelease: Command = { program: 'ip', args: ['rule', 'flush', 'priority', `${priority}`] }
