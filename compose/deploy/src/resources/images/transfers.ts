/** The two ways in which an image reaches a host: a pull, and a copy from another host. */
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http'
import { type Readable, Transform } from 'node:stream'
import type { Host } from 'rollcall-core/engine/hosts'
import { HostUnreachable, PluginError } from 'rollcall-core/model/errors'
import { parseImageName } from './image-name.ts'

export interface ProgressMessage {
  stream?: string
  id?: string
  error?: string
  errorDetail?: { message?: string }
}

export function startPull({ engine }: Host, path: string, headers: OutgoingHttpHeaders): Promise<IncomingMessage> {
  return engine.stream({ method: 'POST', path, headers })
}

export async function tag({ engine }: Host, image: string, name: string): Promise<void> {
  const { repository, version } = parseImageName(name)
  await engine.call('POST', `/images/${image}/tag?${new URLSearchParams({ repo: repository, tag: version })}`)
}

/** Streams the image's archive through this process, at the speed of the slower host. Returns the name or ID of the copy. */
export async function copy(from: Host, to: Host, name: string, advance: (bytes: number) => void): Promise<string> {
  const archive = await from.engine.stream({ method: 'GET', path: `/images/${name}/get` })
  const body = new Transform({
    transform(chunk: Buffer, _encoding, done) {
      advance(chunk.length)
      done(null, chunk)
    },
  })
  let sourceFailure: HostUnreachable | undefined
  archive.pipe(body)
  archive.on('error', (error) => {
    sourceFailure = new HostUnreachable(from.name, error)
    body.destroy(error)
  })
  try {
    const headers = { 'content-type': 'application/x-tar' }
    const response = await to.engine.stream({ method: 'POST', path: '/images/load?quiet=1', headers, body })
    return (await loadedId(to, response)) ?? name
  } catch (error) {
    throw sourceFailure ?? error
  } finally {
    archive.destroy()
  }
}

/** @param response the engine's messages about a load */
export const loadedId = async (host: Host, response: Readable): Promise<string | undefined> =>
  /^Loaded image ID: (\S+)/m.exec(await untilComplete(host, response))?.[1]

/** Returns the output. An engine that has sent status 200 reports a failure as a message. */
export async function untilComplete(host: Host, response: Readable): Promise<string> {
  let output = ''
  for await (const message of messagesOf(host, response)) {
    const failure = failureIn(message)
    if (failure) throw new PluginError(500, `${host.name}: ${failure}`)
    output += message.stream ?? ''
  }
  return output
}

export const failureIn = ({ error, errorDetail }: ProgressMessage): string | undefined => errorDetail?.message ?? error

export async function* messagesOf(host: Host, response: Readable): AsyncIterable<ProgressMessage> {
  let rest = ''
  try {
    for await (const chunk of response.setEncoding('utf8')) {
      const lines = `${rest}${chunk}`.split('\n')
      rest = lines.pop() ?? ''
      for (const line of lines) if (line.startsWith('{')) yield JSON.parse(line)
    }
  } catch (error) {
    throw new HostUnreachable(host.name, error)
  }
}
