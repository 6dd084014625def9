/** Adds Traefik's reason to the problem of a dropped router. Only Traefik's log has that reason, and no agent can read the log. */
import { buffer } from 'node:stream/consumers'
import { stripVTControlCharacters } from 'node:util'
import type { Client } from 'registry/client'
import { droppedRouterProblem, proxyContainer } from 'registry/entry-point'
import { shownText } from 'registry/secrets'
import type { Cluster } from '../../engine/cluster.ts'
import { withoutFrames } from '../../operations/updates/container-state.ts'

type Problem = Awaited<ReturnType<Client['operator']['status']>>['Problems'][number]

/** Sends no request for any other problem. If the log cannot be read, the problem's next step still leads to the log. */
export async function withRouterReason({ hosts }: Pick<Cluster, 'hosts'>, problem: Problem): Promise<Problem> {
  const [kind, router = '', service = ''] = problem.ID.split('/')
  const host = hosts.all.find(({ name }) => name === problem.Next.Node)
  if (kind !== droppedRouterProblem || host === undefined) return problem
  const path = `/containers/${proxyContainer}/logs?stdout=1&stderr=1&tail=1000`
  const log = await host.engine
    .stream({ method: 'GET', path })
    .then(buffer)
    .catch(() => Buffer.alloc(0))
  const reason = reasonInLog(`${withoutFrames(log)}`, router, service)
  return reason === undefined ? problem : { ...problem, Detail: `${problem.Detail} Traefik reports: ${reason}.` }
}

/** Traefik calls an instance HOST-SERVICE-ID, with a hyphen for any other character. */
function reasonInLog(log: string, router: string, service: string): string | undefined {
  const instance = RegExp.escape(`-${service.replace(/[^a-z0-9]+/gi, '-')}-`)
  const subject = new RegExp(`routerName=${RegExp.escape(router)}(\\s|$)|serviceName=\\S*${instance}`, 'i')
  const lines = stripVTControlCharacters(log).split('\n')
  const line = lines.findLast((each) => each.includes(' ERR ') && subject.test(each)) ?? ''
  const [, error, message] = / ERR (?:error="((?:[^"\\]|\\.)*)"|(.*?) \w+=)/.exec(line) ?? []
  const reason = error?.replaceAll('\\"', '"') ?? message
  return reason && shownText(reason)
}
