import type { Address } from '../model.js'
export interface ListeningSocket extends Address {
  protocol: 'tcp' | 'udp'
  inode: string
}
export declare const socketTables: readonly [
  {
    readonly path: '/proc/net/tcp'
    readonly protocol: 'tcp'
  },
  {
    readonly path: '/proc/net/tcp6'
    readonly protocol: 'tcp'
  },
  {
    readonly path: '/proc/net/udp'
    readonly protocol: 'udp'
  },
  {
    readonly path: '/proc/net/udp6'
    readonly protocol: 'udp'
  },
]
export declare function listeningSocketsIn(table: string, protocol: ListeningSocket['protocol']): ListeningSocket[]
