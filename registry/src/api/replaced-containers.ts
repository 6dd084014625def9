/**
 * Containers whose service was restored on another host. If the old host returns, Docker starts such a container again with outdated data.
 * The leader keeps its services out of the catalog, and the host's recovery process removes the container. Pure.
 */

/** Each container has a key below this prefix, which holds the name of its host. */
export const replacedPrefix = 'rollcall/deploy/replaced/'

export const replacedKey = (containerId: string): string => replacedPrefix + containerId.slice(0, 12)

export const replacedText = 'its container was replaced by a restore on another host'
