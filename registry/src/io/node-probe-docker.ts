/**
 * Docker checks: run a program in a container through the Docker Engine API (POST /containers/ID/exec, POST /exec/ID/start, GET
 * /exec/ID/json). DOCKER_HOST names the engine's address: unix:// (default: /var/run/docker.sock) or tcp://. Messages are those
 * of Consul 1.8 (`agent/checks/docker.go`).
 *
 * A backup freezes a container without Docker's knowledge. The check waits for the end of that pause, within its timeout.
 */
import { request as httpRequest, type IncomingMessage } from 'node:http'
import type { LookupFunction } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import type { ProbeOutcome, ProbeRequest } from './io.ts'
import { TailBuffer } from './tail-buffer.ts'
import { timerDelay } from './timer-delay.ts'

type DockerRequest = Extract<ProbeRequest, { kind: 'docker' }>

/** The size limit of the engine's own answers; it does not apply to the program's output. */
const answerMax = 65_536
const retryInterval = 250

export async function probeDocker(request: DockerRequest, lookup: LookupFunction): Promise<ProbeOutcome> {
  const { container, timeout } = request
  const signal = AbortSignal.timeout(timerDelay(timeout))
  const what = `container ${container}`
  try {
    for (;;) {
      const outcome = await execute(request, { signal, lookup })
      if (outcome !== 'frozen') return outcome
      await pause(retryInterval, undefined, { signal })
    }
  } catch (error) {
    const reason = (error as Error).message
    if (signal.aborted) return { status: 'critical', output: `Timed out (${timeout / 1000}s) running check` }
    return { status: 'critical', output: / exec failed /.test(reason) ? reason : `exec failed for ${what}: ${reason}` }
  }
}

/** @returns `frozen` if runc has refused to start the program */
async function execute(
  { container, args, outputMax }: DockerRequest,
  how: { signal: AbortSignal; lookup: LookupFunction },
): Promise<ProbeOutcome | 'frozen'> {
  const created = await call(how, 'POST', `/containers/${encodeURIComponent(container)}/exec`, answerMax, {
    AttachStdin: false,
    AttachStdout: true,
    AttachStderr: true,
    Tty: true,
    Cmd: args,
  })
  if (created.status !== 201) throw new Error(refused('create', container, created))
  const id = String((JSON.parse(created.text) as { Id?: unknown }).Id)
  const started = await call(how, 'POST', `/exec/${id}/start`, outputMax, { Detach: false, Tty: true })
  if (started.status !== 200) throw new Error(refused('start', container, started))
  const inspected = await call(how, 'GET', `/exec/${id}/json`, answerMax)
  if (inspected.status !== 200) throw new Error(refused('inspect', container, inspected))
  const { ExitCode: code, Pid } = JSON.parse(inspected.text) as { ExitCode?: number | null; Pid?: number }
  if (Pid === 0 && started.text.includes('paused container')) return 'frozen'
  return { status: code === 0 ? 'passing' : code === 1 ? 'warning' : 'critical', output: started.text }
}

interface EngineAnswer {
  status: number
  text: string
}

function refused(step: 'create' | 'start' | 'inspect', container: string, { status, text }: EngineAnswer): string {
  if (status === 404 && step === 'create') return `create exec failed for unknown container ${container}: ${text}`
  if (status === 409) return `${step} exec failed since container ${container} is paused or stopped: ${text}`
  return `${step} exec failed for container ${container} with status ${status}: ${text}`
}

async function call(
  how: { signal: AbortSignal; lookup: LookupFunction },
  method: string,
  path: string,
  textMax: number,
  body?: unknown,
): Promise<EngineAnswer> {
  const text = body === undefined ? '' : JSON.stringify(body)
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const headers = { 'content-type': 'application/json', 'content-length': Buffer.byteLength(text) }
    const sent = httpRequest({ ...engine(), method, path, headers, ...how, agent: false }, resolve)
    sent.on('error', reject)
    sent.end(text)
  })
  const output = new TailBuffer(textMax)
  for await (const chunk of response as AsyncIterable<Buffer>) output.add(chunk)
  return { status: response.statusCode ?? 0, text: output.text() }
}

/** @throws Error when DOCKER_HOST is neither a socket nor a TCP address */
function engine(): { socketPath: string } | { host: string; port: number } {
  const given = process.env.DOCKER_HOST ?? ''
  if (given === '') return { socketPath: '/var/run/docker.sock' }
  if (given.startsWith('unix://')) return { socketPath: given.slice('unix://'.length) }
  const url = URL.canParse(given) ? new URL(given.replace(/^tcp:/, 'http:')) : undefined
  if (url === undefined || url.protocol !== 'http:') {
    throw new Error(`DOCKER_HOST: expected unix:///path or tcp://host:port, received "${given}"`)
  }
  return { host: url.hostname.replace(/^\[(.*)\]$/, '$1'), port: Number(url.port === '' ? 2375 : url.port) }
}
