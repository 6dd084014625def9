/**
 * Runs a check once, as Consul does. TCP and systemd checks are here, the other kinds in files of their own. Defaults, outcomes
 * and the wording of Go's libraries are kept, because people and tools read the output.
 */
import type { Socket } from 'node:net'
import type { Millis } from '../model.ts'
import { parseAddress } from './address.ts'
import type { ProbeOutcome, ProbeRequest } from './io.ts'
import { Dialer, dialError, reasonOf } from './node-dialer.ts'
import { probeDocker } from './node-probe-docker.ts'
import { probeGrpc } from './node-probe-grpc.ts'
import { probeHttp } from './node-probe-http.ts'
import { probeHttp2 } from './node-probe-http2.ts'
import { probeUdp } from './node-probe-udp.ts'
import type { ProcessRunner } from './node-process-runner.ts'
import { timerDelay } from './timer-delay.ts'

/** @param programs runs script checks; its creator closes it */
export async function probe(
  request: ProbeRequest,
  programs: ProcessRunner,
  dialer: Dialer = new Dialer(),
): Promise<ProbeOutcome> {
  try {
    return await probed(request, programs, dialer)
  } catch (error) {
    return { status: 'critical', output: reasonOf(error) }
  }
}

async function probed(request: ProbeRequest, programs: ProcessRunner, dialer: Dialer): Promise<ProbeOutcome> {
  switch (request.kind) {
    case 'http':
      return probeHttp(request, dialer)
    case 'tcp':
      return request.http2 === true ? probeHttp2(request, dialer) : tcp(request, dialer)
    case 'udp':
      return probeUdp(request.target, request.timeout, dialer)
    case 'grpc':
      return probeGrpc(request, dialer)
    case 'docker':
      return probeDocker(request, dialer.resolver.lookup)
    case 'script':
      return programs.run(request)
    case 'os_service':
      return osService(request, programs)
  }
}

/** Queries systemd, the only supported service manager; on other systems the output says so. */
async function osService(
  { service, timeout }: Extract<ProbeRequest, { kind: 'os_service' }>,
  programs: ProcessRunner,
): Promise<ProbeOutcome> {
  const ended = await programs.exec({ args: ['systemctl', 'is-active', '--', service], timeout, outputMax: 1024 })
  if ('reason' in ended) {
    const absent = ended.reason.includes('not found in $PATH')
    const output = absent ? 'os_service checks require systemd, but this agent cannot find systemctl' : ended.reason
    return { status: 'critical', output }
  }
  const output = `systemd unit ${service} is ${ended.output.trim() || 'unknown'}`
  return { status: ended.code === 0 ? 'passing' : 'critical', output }
}

async function tcp(request: Extract<ProbeRequest, { kind: 'tcp' }>, dialer: Dialer): Promise<ProbeOutcome> {
  const { target, timeout, tls = false, tlsSkipVerify: skipVerify = false, tlsServerName: serverName } = request
  const { staysOpenFor } = request
  const { host, port } = parseAddress(target)
  const deadline = AbortSignal.timeout(timerDelay(timeout))
  try {
    const socket = await dialer.connect(host, port, deadline, tls ? { skipVerify, serverName } : undefined)
    const isClosed = staysOpenFor !== undefined && (await closesWithin(socket, staysOpenFor))
    socket.destroySoon()
    if (isClosed)
      return {
        status: 'critical',
        output: `TCP connect ${target}: closed immediately, which usually means that nothing is listening in the container`,
      }
    return { status: 'passing', output: `TCP connect ${target}: Success` }
  } catch (error) {
    const output = deadline.aborted ? `dial tcp ${target}: i/o timeout` : dialError(error, `tcp://${target}`)
    const isUnclear = staysOpenFor !== undefined && !/connection (refused|reset)/.test(output)
    return { status: isUnclear ? 'warning' : 'critical', output }
  }
}

/** Whether the peer ends the connection within this time, without having sent anything. */
function closesWithin(socket: Socket, time: Millis): Promise<boolean> {
  let timer: NodeJS.Timeout
  return new Promise<boolean>((resolve) => {
    // A busy process runs its timers before it reads its sockets.
    timer = setTimeout(() => setImmediate(resolve, false), time)
    socket.once('data', () => resolve(false))
    for (const event of ['end', 'error']) socket.once(event, () => resolve(true))
  }).finally(() => clearTimeout(timer))
}
