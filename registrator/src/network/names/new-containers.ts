/** For how long a container counts as new. Pure. */
import type { Millis } from 'registry/model'

/** Older containers are known to the other hosts, or will not become known by waiting. */
const newContainerAge: Millis = 10_000

export const isNewContainer = (startedAt: Millis, now: Millis): boolean => now - startedAt < newContainerAge
