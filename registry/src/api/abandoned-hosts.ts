/**
 * Hosts that the user has given up with `docker rollcall abandon`. Their services run elsewhere with new data. If such a host returns,
 * its old containers start again, so the leader keeps all of its services out of the catalog. That includes its entry in the private
 * network, without which other hosts have neither routes to its containers nor their names. Pure.
 */

/** Each host has a key below this prefix, which holds the time. */
export const abandonedPrefix = 'rollcall/deploy/abandoned/'

/** The critical check by which the leader shows that it keeps a host out. */
export const abandonedCheckId = '_host_abandoned'

export const abandonedText = (host: string): string =>
  `${host} was abandoned, so its services are not registered. To use the host again, run "docker rollcall readmit ${host}".`
