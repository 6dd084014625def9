/**
 * Exec instances for an engine double, with the responses of Docker 20.10 and 28.5 for a container that is frozen through its cgroup.
 * Each command prints its input when that input ends, and exits with status 3. The command `missing` cannot start, and `echo` prints its argument.
 */
import type { IncomingMessage, RequestListener, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import { json } from 'node:stream/consumers'
import type { EngineDouble } from './engine-double.ts'

export const refusal =
  'OCI runtime exec failed: exec failed: cannot exec in a paused container (use --ignore-paused to override): unknown'
export const notFound =
  'OCI runtime exec failed: exec failed: unable to start container process: executable file not found'

interface Instance {
  Cmd: string[]
  Tty?: boolean
  Pid: number
  ExitCode: number | null
}

export class ExecDouble {
  /** Is asked at each start. */
  isFrozen = (): boolean => false
  /** Stands for `docker pause`. */
  isPaused = false
  /** The commands that have got a process. */
  readonly runs: string[] = []
  /** The process IDs of the instances whose terminal was resized. */
  readonly resized: number[] = []
  readonly instances: Instance[] = []

  /** The bench must use sockets. */
  constructor({ server }: EngineDouble) {
    const [others] = server.listeners('request') as [RequestListener]
    server.removeAllListeners('request').on('request', (request, response) => {
      if (/\/exec\b/.test(request.url ?? '')) void this.#respond(request, response)
      else others(request, response)
    })
    server.on('upgrade', (request, socket, head) => this.#attach(request, socket, head))
  }

  #instanceOf({ url = '' }: IncomingMessage): Instance {
    return this.instances[Number(/\/exec\/(\d+)/.exec(url)?.[1])]!
  }

  /** @returns the error */
  #start(instance: Instance): string | undefined {
    if (instance.Pid > 0 || instance.ExitCode !== null) return 'exec command has already run'
    const error = this.isFrozen() ? refusal : instance.Cmd[0] === 'missing' ? notFound : undefined
    if (error) instance.ExitCode = 126
    else instance.Pid = this.runs.push(instance.Cmd.join(' '))
    return error
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const send = (status: number, body?: object): void => void response.writeHead(status).end(JSON.stringify(body))
    const action = /(\w+)(\?.*)?$/.exec(request.url ?? '')?.[1]
    if (action === 'exec') {
      const body = (await json(request)) as Instance
      if (this.isPaused) return send(409, { message: 'the container is paused' })
      return send(201, { Id: `${this.instances.push({ ...body, Pid: 0, ExitCode: null }) - 1}` })
    }
    const instance = this.#instanceOf(request)
    if (action === 'json') return send(200, instance)
    if (action === 'resize') return send(200, { count: this.resized.push(instance.Pid) })
    const { Detach } = (await json(request)) as { Detach?: boolean }
    const error = this.#start(instance)
    if (Detach) return error ? send(500, { message: error }) : send(200)
    instance.ExitCode ??= 3
    response.end(outputOf(instance, error ?? instance.Cmd[1] ?? ''))
  }

  #attach(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const instance = this.#instanceOf(request)
    const error = this.#start(instance)
    const chunks = [head]
    // Node.js 26 takes the body out of the raw stream.
    const bodyLength = Number.parseInt(process.versions.node, 10) >= 26 ? 0 : Number(request.headers['content-length'])
    request.resume()
    socket.on('error', () => {}).on('data', (chunk) => chunks.push(chunk))
    socket.write('HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n')
    const exit = (output: string): void => {
      instance.ExitCode ??= 3
      socket.end(outputOf(instance, output))
    }
    if (error) exit(error)
    else if (instance.Cmd[0] === 'echo') exit(instance.Cmd[1] ?? '')
    else socket.on('end', () => exit(`${Buffer.concat(chunks).subarray(bodyLength)}`))
  }
}

/** Without a terminal, Docker puts the output in frames. */
export function outputOf({ Tty }: { Tty?: boolean }, text: string): Buffer {
  const header = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0])
  header.writeUInt32BE(Buffer.byteLength(text), 4)
  return Buffer.concat([Tty ? Buffer.alloc(0) : header, Buffer.from(text)])
}
