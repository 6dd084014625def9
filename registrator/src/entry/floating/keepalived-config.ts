/** The configuration of keepalived on one host. Pure. */

export interface FloatingPlace {
  /** The floating address. */
  address: string
  /** The interface whose subnet contains the floating address, and this host's address there. */
  device: string
  ownAddress: string
}

/**
 * Another host takes the address after three to four seconds without an advertisement. A shorter interval would let busy cores move the
 * address. Without preemption, a returning host interrupts no connection.
 * @param peers the other hosts' addresses in the same subnet
 */
export function keepalivedConfig({ address, device, ownAddress }: FloatingPlace, peers: readonly string[]): string {
  // With different priorities, two backups do not take the address at the same moment.
  const rank = peers.filter((peer) => peer < ownAddress).length
  // Without a peer, keepalived uses multicast, and a router with the same ID may give up its own address (RFC 5798, 7.1). No other machine
  // has the floating address. With the host's own address as the peer, keepalived would log a warning every second.
  const receivers = peers.length > 0 ? peers : [address]
  return `global_defs {
  vrrp_version 3
}
vrrp_instance rollcall {
  state BACKUP
  nopreempt
  interface ${device}
  virtual_router_id ${Number(address.split('.')[3]) || 255}
  priority ${Math.max(1, 230 - 50 * rank)}
  advert_int 1
  garp_master_delay 1
  garp_master_refresh 10
  unicast_src_ip ${ownAddress}
  unicast_peer {
    ${receivers.join('\n    ')}
  }
  virtual_ipaddress {
    ${address}/32 dev ${device}
  }
}
`
}
