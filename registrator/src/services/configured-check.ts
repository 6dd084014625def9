/**
 * The health check that the settings `SERVICE_CHECK_…` define. One per service: the first of http, https, script or cmd, ttl,
 * tcp, grpc. A value that cannot be read is left out with a warning, since the agent would refuse the whole service.
 */
import type { CheckRegistration } from 'registry/client'
import { typedDuration, typedTruth } from 'registry/typed-values'
import { isTrue, type Metadata } from './metadata.ts'

export interface CheckTarget {
  serviceId: string
  /** Address that the check connects to; never ''. */
  address: string
  port: number
  /** Whether the port can answer a check of this kind. */
  speaks(kind: 'tcp' | 'http' | 'https' | 'grpc'): boolean
}

/** @param key the key of the setting, without the prefix */
type OnError = (key: string, error: string) => void

const statuses = ['passing', 'warning', 'critical'] as const

/** Undefined if no check is configured. */
export function configuredCheck(
  values: Metadata['values'],
  target: CheckTarget,
  onError: OnError,
): CheckRegistration | undefined {
  const duration = (key: string) => {
    const text = values.get(`check_${key}`)
    if (!text) return undefined
    const { value, mistake: error } = typedDuration(text)
    if (error !== undefined) onError(`check_${key}`, `${error}; the setting is ignored`)
    return value
  }
  const how = checkMethod(values, target, duration('ttl'))
  if (how === undefined) return undefined
  const check: CheckRegistration = { CheckID: `service:${target.serviceId}`, ...how }
  if (how.TTL === undefined) check.Interval = duration('interval') ?? '10s'
  const timeout = duration('timeout')
  if (timeout !== undefined && how.TTL === undefined) check.Timeout = timeout
  const given = values.get('check_initial_status')
  const status = statuses.find((each) => each === given?.toLowerCase())
  if (status !== undefined) check.Status = status
  else if (given)
    onError('check_initial_status', `must be passing, warning or critical, got "${given}"; the setting is ignored`)
  const deregisterAfter = duration('deregister_after')
  if (deregisterAfter !== undefined) check.DeregisterCriticalServiceAfter = deregisterAfter
  return check
}

function checkMethod(
  values: Metadata['values'],
  { address, port, speaks }: CheckTarget,
  ttl: string | undefined,
): CheckRegistration | undefined {
  const text = (key: string) => values.get(`check_${key}`) || undefined
  const isOn = (key: string) => isTrue(text(key))
  const authority = authorityOf({ address, port })
  const connection = speaks('tcp') ? { TCP: authority } : undefined
  const unverified = isOn('tls_skip_verify') && { TLSSkipVerify: true }
  for (const scheme of ['http', 'https'] as const) {
    if (!isOn(scheme)) continue
    if (!speaks(scheme)) return connection
    const method = text(`${scheme}_method`)
    return {
      HTTP: `${scheme}://${authority}${pathOf(text(scheme) as string)}`,
      ...(method !== undefined && { Method: method }),
      ...(scheme === 'https' && unverified),
    }
  }
  const script = text('script') ?? text('cmd')
  if (script !== undefined) {
    const line = script.replaceAll('$SERVICE_IP', address).replaceAll('$SERVICE_PORT', String(port))
    return { Args: ['/bin/sh', '-c', line] }
  }
  if (ttl !== undefined) return { TTL: ttl }
  if (isOn('tcp')) return connection
  if (!isOn('grpc')) return undefined
  if (!speaks('grpc')) return connection
  return { GRPC: authority, ...(isOn('grpc_use_tls') && { GRPCUseTLS: true, ...unverified }) }
}

export function authorityOf({ address, port }: Pick<CheckTarget, 'address' | 'port'>): string {
  return `${address.includes(':') ? `[${address}]` : address}:${port}`
}

/** The path to check: `true`, as for TCP, is the root. A URL's host is dropped: it is the container's own view. */
function pathOf(text: string): string {
  const path = typedTruth(text).value === true ? '' : text.replace(/^https?:\/\/[^/?]*/i, '')
  return path.startsWith('/') ? path : `/${path}`
}
