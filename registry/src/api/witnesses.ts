/**
 * A witness is a server that only votes: `docker rollcall` puts nothing on its host. The gossip tag `witness` has the role, and the leader
 * copies the role into a key, which outlasts gossip's memory of a failed member.
 *
 * That key is among the keys of abandoned hosts, and differs only in its value. The plugin and the agents of 0.9.0 read the role there. Pure.
 */
import { abandonedPrefix } from './abandoned-hosts.ts'

export const witnessKey = (host: string): string => abandonedPrefix + host

/** The value of `witnessKey`. The key of an abandoned host has a time instead. */
export const witnessMark = 'witness'
