/** Recognizes the definitions of services and checks among JSON documents of the data directory. */
import { isCheckKind } from '../../api/check-types.ts'
import type { CheckDefinition } from '../../health/check-definition.ts'
import type { ServiceDefinition } from '../../model.ts'

type Fields = Record<string, unknown>
const isRecord = (value: unknown): value is Fields =>
  value !== null && typeof value === 'object' && !Array.isArray(value)

/** Checks the fields that this agent uses; the others are only passed on to the catalog. */
export function isServiceDefinition(value: unknown): value is ServiceDefinition {
  if (!isRecord(value) || !isRecord(value.weights)) return false
  const texts = [value.id, value.name, value.address, ...(Array.isArray(value.tags) ? value.tags : [undefined])]
  return texts.every((text) => typeof text === 'string') && Number.isSafeInteger(value.port) && value.id !== ''
}

export function isCheckDefinition(value: unknown): value is CheckDefinition {
  if (!isRecord(value) || !isRecord(value.how) || value.id === '') return false
  const texts = [value.id, value.name, value.notes, value.serviceId, value.initialStatus, value.initialOutput]
  return texts.every((text) => typeof text === 'string') && isCheckKind(value.how)
}
