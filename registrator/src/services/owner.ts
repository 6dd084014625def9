/**
 * The owner of a registration, recorded in its Meta. A registrator changes and removes only services that carry its own id and
 * the id of its engine. So several registrators can share one agent, and one registrator can serve several engines.
 */
import { containerMarks } from 'registry/container-marks'

export interface Owner {
  /** The registrator's id. Not the host name: if that changed, the old services would be orphaned. */
  id: string
  /** The engine's own id, as `docker info` gives it; see `Engine.identity`. */
  engine: string
}

const idKey = 'registrator-id'
const engineKey = 'registrator-engine'
const containerKey = containerMarks.container

type Meta = Record<string, string> | null | undefined

export function ownerMeta(owner: Owner, container: string): Record<string, string> {
  return { [idKey]: owner.id, [engineKey]: owner.engine, [containerKey]: container }
}

export function isOwned(meta: Meta, owner: Owner): boolean {
  return meta?.[idKey] === owner.id && meta[engineKey] === owner.engine
}

/** Whether this registrator registered it for another engine id: a second engine, or this one before a reinstall. */
export function isOfOtherEngine(meta: Meta, owner: Owner): boolean {
  return meta?.[idKey] === owner.id && meta[engineKey] !== owner.engine
}

/** A log text: why a service with another owner is not changed, and how to take it over. */
export function foreignOwnerText(meta: Meta, owner: Owner): string {
  return isOfOtherEngine(meta, owner)
    ? `registered for another Docker daemon (${meta?.[engineKey]}) and was left unchanged; if this daemon replaced that daemon, use -adopt to take over its services`
    : 'registered by another client and was left unchanged; use -adopt to take over services from gliderlabs/registrator'
}

/** Whether the service was registered by hand, by itself, or by another program. */
export function hasNoOwner(meta: Meta): boolean {
  return meta?.[idKey] === undefined
}

/** Id of the container that a service was registered for; '' if unknown. */
export function containerIdOf(meta: Meta): string {
  return meta?.[containerKey] ?? ''
}
