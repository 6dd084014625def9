/**
 * The check that a TCP port gets where the cluster has default checks, and nothing else checks its container. The agent knows it by its
 * id, and lets it count only once the port has answered (`registry/src/health/checks.ts`).
 */
import type { CheckRegistration } from 'registry/client'
import { defaultCheckId } from 'registry/container-marks'
import type { Container } from '../docker/container.ts'
import { authorityOf, type CheckTarget } from './configured-check.ts'
import type { ServicePort } from './service-ports.ts'

/** MySQL and MariaDB, SSH and VNC log each connection that says nothing, and lock out its address after some of them. */
const touchyPorts = new Set([3306, 33060, 22, 2222, 5900])
const touchyImage = /(^|[/-])(mysql|mariadb|percona)(-(server|galera|cluster|xtradb-cluster))?(:[^/]*|@.*)?$/

/** Undefined if this port gets no check. */
export function defaultCheck(
  { health, image, startedAt }: Container,
  { containerPort, protocol, metadata, isIsolated }: ServicePort,
  target: CheckTarget,
  prefix: string,
): CheckRegistration | undefined {
  const hasSetting = [...metadata.values].some(([key, value]) => key.startsWith('check_') && value !== '')
  if (protocol !== 'tcp' || health !== undefined || hasSetting || isIsolated || target.address === '') return undefined
  if (touchyPorts.has(containerPort) || touchyImage.test(image)) return undefined
  return {
    CheckID: defaultCheckId(target.serviceId),
    Name: 'Port',
    // With the time, each start of the container gets a new check: a program may take minutes until it listens.
    Notes: `A default check of the container that started at ${startedAt}; ${prefix}CHECK_TCP=false ends it`,
    TCP: authorityOf(target),
    Interval: '30s',
    FailuresBeforeCritical: 3,
    Status: 'passing',
  }
}
