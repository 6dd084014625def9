/**
 * Besides DNS queries, the listener accepts the datagram `rollcall? DIGEST`, and replies with `yes` or `no`. Another host sends this datagram to check
 * that both hosts have applied each other's containers. A probe from a container sends it to check that no firewall blocks the listener.
 *
 * It answers the datagram `rollcall= NETWORK,NETWORK NAME` of another host with the local containers that have this name. Pure.
 */

/** Also the port that other hosts use, whichever port the listener has. */
export const defaultListenerPort = 8656

export const syncPrefix = 'rollcall? '
export const lookupPrefix = 'rollcall= '
