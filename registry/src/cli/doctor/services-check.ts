/** Do all services answer, and can everybody ask for them? */
import type { CheckShape, ClusterProblemShape } from '../../client/client.ts'
import { agentAddress } from '../../client/node/connect.ts'
import { addressWarnings, dnsWarnings } from '../../http/json/registration.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { serviceMaintenancePrefix } from '../../model.ts'
import { problemsAbout, withAgent } from './cluster-problems.ts'
import { type DoctorCheck, type Finding, ok } from './finding.ts'

export const servicesCheck: DoctorCheck = {
  name: 'services',
  run: ({ agent, client, connection, environment }) =>
    withAgent({ agent }, async (answer) => {
      const checks = Object.values((await client.agent.checks().catch(() => ({ value: {} }))).value)
      const local = Object.values((await client.agent.services().catch(() => ({ value: {} }))).value)
      const { base, socketPath } = agentAddress(connection, environment)
      const url = socketPath === undefined ? base : `--unix-socket ${shellWord(socketPath)} http://agent`
      const names = (answer.status?.Services ?? []).map(({ Name }) => Name)
      const found = [
        ...problemsAbout('services', answer, { remedy: (problem) => remedyFor(problem, checks, url) }),
        ...judgeNames(names),
        ...judgeAddresses(local),
      ]
      return found.length > 0 ? found : [ok(`all services are healthy (${names.length} in total)`)]
    }),
}

/** The remedy for a service that is registered at this agent. @param url the URL of the agent, as curl takes it */
export function remedyFor(
  { ID, Detail }: Pick<ClusterProblemShape, 'ID' | 'Detail'>,
  checks: readonly CheckShape[],
  url: string,
): Pick<Finding, 'advice' | 'command'> {
  const failing = checks.filter(
    ({ ServiceName, Status }) => Status === 'critical' && ID.endsWith(`/${encodeURIComponent(ServiceName)}`),
  )
  const maintenance = failing.find(({ CheckID }) => CheckID.startsWith(serviceMaintenancePrefix))
  if (maintenance !== undefined) {
    return { command: `registry maint -disable -service=${shellWord(maintenance.ServiceID)}` }
  }
  const ttl = failing.find(({ Type }) => Type === 'ttl')
  if (ttl === undefined) return {}
  return {
    advice: `${Detail} The TTL check "${ttl.CheckID}" is not being renewed. The application that registered the check must renew it before each TTL expires.`,
    command: `curl -X PUT ${url}/v1/agent/check/pass/${encodeURIComponent(ttl.CheckID)}`,
  }
}

/** A name with spaces, dots or more than 63 characters is found over HTTP alone. */
export function judgeNames(names: readonly string[]): Finding[] {
  return names
    .filter((name) => dnsWarnings({ name, tags: [], address: '' }).length > 0)
    .map((name) => ({
      status: 'warning',
      text: `the service name ${JSON.stringify(name)} is not valid in DNS`,
      advice: `Register the service as "${name.replace(/[^A-Za-z0-9_-]+/g, '-').slice(0, 63)}".`,
    }))
}

/** Judges the addresses of the services that are registered at this agent. */
export function judgeAddresses(services: readonly { ID: string; Address: string }[]): Finding[] {
  return services
    .flatMap(({ ID, Address }) => addressWarnings(ID, Address))
    .map((text) => ({
      status: 'warning',
      text,
      advice: 'Register the service again with only a host name or IP address as its address.',
    }))
}
