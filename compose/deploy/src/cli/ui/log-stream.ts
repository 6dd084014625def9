/** Answers a page's request for the logs of a project or service, from all hosts. The caller has checked the secret path. */
import { setMaxListeners } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { type LogMessage, logLinesMax } from 'registry/container-logs'
import { PluginError } from 'rollcall-core/model/errors'
import { systemClock } from '../../engine/clock.ts'
import type { OpenedCluster } from '../access/open-cluster.ts'
import { HostLogs, type LogSubscription } from './host-logs.ts'

export type LogCluster = Pick<OpenedCluster, 'hosts' | 'clock' | 'isOutdated'>

const responseHeaders = {
  'content-type': 'application/x-ndjson',
  'cache-control': 'no-store',
  'x-content-type-options': 'nosniff',
  'cross-origin-resource-policy': 'same-origin',
}
const outdatedWarning = 'The hosts of the cluster have changed. Restart "docker rollcall ui" to see all logs.'

/** Resolves when the browser closes the connection. @throws PluginError for an invalid request */
export async function streamLogs(
  cluster: LogCluster,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  // A page on another port of this machine counts as "same-site".
  if (request.headers['sec-fetch-site'] !== 'same-origin')
    throw new PluginError(
      403,
      'Only the pages of the web UI can read logs. Run "docker rollcall compose logs" instead.',
    )
  const selection = parseSelection(new URL(request.url ?? '', 'http://localhost').searchParams)
  const connection = new AbortController()
  const { signal } = connection
  setMaxListeners(0, signal)
  response.once('close', () => connection.abort())
  response.writeHead(200, responseHeaders).flushHeaders()

  const send = (message: LogMessage): Promise<void> =>
    new Promise((resolve) => response.write(`${JSON.stringify(message)}\n`, () => resolve()))
  const warnings = new Map<string, string>()
  const warn = (subject: string, text: string): void => {
    if (text !== (warnings.get(subject) ?? '')) void send({ type: 'warning', subject, text })
    if (text === '') warnings.delete(subject)
    else warnings.set(subject, text)
  }
  // Logs do not depend on the registry.
  cluster.isOutdated().then(
    (isOutdated) => isOutdated && warn('', outdatedWarning),
    () => {},
  )
  const subscription: LogSubscription = { ...selection, send, warn, signal }
  const { hosts, clock = systemClock } = cluster
  await Promise.all(hosts.all.map((host) => new HostLogs(host, subscription, clock).follow()))
}

function parseSelection(query: URLSearchParams): Pick<LogSubscription, 'project' | 'service' | 'tail' | 'lastTimes'> {
  const checked = (name: string, pattern: RegExp, expected: string, value = query.get(name) ?? ''): string => {
    if (pattern.test(value)) return value
    throw new PluginError(400, `${name} is ${JSON.stringify(value)}; expected ${expected}. Reload the page.`)
  }
  const positions = query.getAll('after').map((value) => checked('after', /^\w+@\d{10}\.\d{9}$/, 'ID@TIME', value))
  return {
    project: checked('project', /^[\w.-]+$/, 'the name of a project'),
    service: query.get('service') ?? '',
    tail: Math.min(Number(checked('tail', /^\d+$/, 'a number of lines')), logLinesMax),
    lastTimes: new Map(positions.map((position) => position.split('@') as [string, string])),
  }
}
