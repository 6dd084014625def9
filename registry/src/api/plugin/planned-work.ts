/**
 * The key with which `docker rollcall host reboot` announces its work. A session holds the key, so the key disappears if the command dies.
 * Agents then send one alert instead of many, and owners keep a standby that is rebooting. Field names are stored; never rename them. Pure.
 */
import { parseJsonText } from '../../formats/json-text.ts'
import { ownershipPrefix } from '../ownership.ts'

/** The hosts' tokens can read this prefix, and their recovery processes watch it. No project has this name. */
export const plannedWorkKey = `${ownershipPrefix}_planned-work`
/** The ID of the problem in notifications. */
export const plannedWorkId = 'planned-work'
const plannedWorkFormat = 1

export interface PlannedWork {
  /** All hosts that the command reboots. */
  hosts: string[]
  /** The host whose turn it is. */
  currentHost: string
  /** The projects that the work interrupts. */
  projects: string[]
}

export const plannedWorkText = (work: PlannedWork): string => JSON.stringify({ format: plannedWorkFormat, ...work })

const isName = (value: unknown): value is string => typeof value === 'string' && /^\w[\w.-]{0,199}$/.test(value)
const isNameList = (value: unknown): value is string[] => Array.isArray(value) && value.every(isName)

/** Undefined if the value is damaged or has a newer format, or if no session holds the key. */
export function parsePlannedWork(text: string, session: string | undefined): PlannedWork | undefined {
  try {
    const { format, hosts, currentHost, projects } = parseJsonText(text) as Record<string, unknown>
    const isValid = format === plannedWorkFormat && isNameList(hosts) && isName(currentHost) && isNameList(projects)
    return session && isValid ? { hosts, currentHost, projects } : undefined
  } catch {
    return undefined
  }
}
