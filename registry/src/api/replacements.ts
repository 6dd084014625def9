/**
 * How `docker rollcall` tells a host that one container replaces another while both run. Labels cannot change, so a suffix of the
 * container's name marks the phase. The name needs neither a token nor a quorum, and `docker ps` shows it. Pure.
 *
 *   starting   The successor is not ready. It gets no traffic, and its addresses lead to the predecessor.
 *   ready      The successor gets all new connections, also those to the predecessor's addresses. The predecessor still has the name.
 *   stopping   The predecessor finishes its requests, and is in neither DNS nor Traefik.
 */

export type Phase = 'starting' | 'ready' | 'stopping'

/** Counts the replacements, so that a successor and its predecessor register under different IDs. Missing on a first container. */
export const generationLabel = 'rollcall.generation'

export const generationOf = (labels: Record<string, string> | null | undefined): number =>
  Number(labels?.[generationLabel]) || 0

export const nameInPhase = (name: string, phase: Phase): string => `${name}.rollcall-${phase}`

/** Splits a container's name into the name that Compose chose, without Docker's leading slash, and the phase. */
export function splitPhase(containerName: string): { name: string; phase: Phase | undefined } {
  const [, name = '', phase] = /^\/?(.*?)(?:\.rollcall-(starting|ready|stopping))?$/s.exec(containerName) ?? []
  return { name, phase: phase as Phase | undefined }
}
