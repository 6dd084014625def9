/**
 * Runs `registrator files` in a short-lived container, because Docker's API has no other access to a host's files. The program exits when
 * its input closes, and Docker then removes the container, also if the plugin was killed.
 */
import { once } from 'node:events'
import { type Duplex, PassThrough } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import type { Host } from '../engine/hosts.ts'
import type { MountRequest } from '../model/docker-shapes.ts'
import { HostUnreachable, PluginError, Refusal } from '../model/errors.ts'
import { Channel, ChannelClosed } from './channel.ts'
import { filesFlag } from './file-sync.ts'

export interface HelperContainer {
  /** Containers of the same name run one after the other. */
  name: string
  /** Default: the registrator's image. */
  image?: string
  /** Docker creates a missing source. */
  Binds?: string[]
  /** Docker rejects a missing source with status 400. */
  Mounts?: MountRequest[]
  /** A network, or `container:ID`. Without it, the container has no network. */
  NetworkMode?: string
  /** Default: no logs. */
  LogConfig?: object
  /** Replaces `registrator files`. The program must also begin by printing a line of JSON. */
  program?: string[]
  /** In addition to those for changing files. */
  capabilities?: string[]
  /** Whether to end a running container of the same name instead of waiting for it. */
  replacesPredecessor?: boolean
}

export interface Helper {
  channel: Channel
  /** Removes the container if `work` fails, and explains a closed channel. */
  converse<T>(work: (channel: Channel) => Promise<T>): Promise<T>
  /** Waits until the container is gone. */
  close(): Promise<void>
}

export type Conversation<T> = (channel: Channel) => Promise<T>

const registratorImage = 'rollcall/registrator'
/** A container that is not running after this many milliseconds was left by a plugin that was killed before it could start it. */
const startTimeout = 5000
const bufferedOutputMax = 1 << 20

/** @throws PluginError 404 if the host lacks the image, 400 if it lacks the source of one of `Mounts` */
export async function createHelper(
  host: Host,
  {
    name,
    image = registratorImage,
    program,
    capabilities = [],
    replacesPredecessor = false,
    ...settings
  }: HelperContainer,
): Promise<string> {
  const request = {
    Image: image,
    ...(program ? { Entrypoint: program } : { Cmd: ['files', filesFlag] }),
    User: '0:0',
    Env: ['SERVICE_IGNORE=1'],
    // An image that Compose has built passes the labels of its project on to its containers.
    Labels: { 'rollcall.helper': 'files', 'com.docker.compose.project': '', 'com.docker.compose.service': '' },
    Healthcheck: { Test: ['NONE'] },
    AttachStdin: true,
    OpenStdin: true,
    StdinOnce: true,
    NetworkDisabled: settings.NetworkMode === undefined,
    HostConfig: {
      NetworkMode: 'none',
      LogConfig: { Type: 'none' },
      ...settings,
      AutoRemove: true,
      UsernsMode: 'host',
      ReadonlyRootfs: true,
      CapDrop: ['ALL'],
      CapAdd: ['CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'FSETID', ...capabilities],
      SecurityOpt: ['no-new-privileges', 'label=disable'],
    },
  }
  for (;;) {
    try {
      return (await host.engine.call<{ Id: string }>('POST', `/containers/create?name=${name}`, request)).Id
    } catch (error) {
      if (!(error instanceof PluginError) || error.status !== 409) throw error
      await awaitPredecessor(host, name, replacesPredecessor)
    }
  }
}

async function awaitPredecessor({ engine }: Host, name: string, endsIt: boolean): Promise<void> {
  const other = await engine.containers.find(name)
  if (other === undefined) return
  if (!('rollcall.helper' in (other.Config.Labels ?? {})))
    throw new Refusal(`${engine.host}: Rollcall needs the container name ${name}; rename the container that has it`)
  if (endsIt) await engine.containers.remove(other.Id, { force: true }).catch(() => {})
  const signal = AbortSignal.timeout(startTimeout)
  await engine
    .stream({ method: 'POST', path: `/containers/${other.Id}/wait?condition=removed`, signal })
    .then(buffer)
    // Without `force`, Docker refuses to remove a running container.
    .catch(() => engine.containers.remove(other.Id))
    .catch(() => {})
}

/** Starts the container, runs the conversation with its program, and waits until the container is gone. */
export async function runHelper<T>(host: Host, id: string, converse: Conversation<T>): Promise<T> {
  const helper = await startHelper(host, id)
  const result = await helper.converse(converse)
  await helper.close()
  return result
}

/** Returns when the program has sent its greeting. */
export async function startHelper(host: Host, id: string): Promise<Helper> {
  const { engine, name } = host
  const socket = (await engine.connect()).on('error', () => {})
  const stdout = new PassThrough({ highWaterMark: bufferedOutputMax })
  const reading = new AbortController()
  const stderr = attach(socket, id, stdout, reading.signal)
  const channel = new Channel(stdout, socket)
  let removal: Promise<unknown> | undefined
  const hangUp = (): void => {
    reading.abort()
    socket.end()
  }
  const converse: Helper['converse'] = async (work) => {
    try {
      return await work(channel)
    } catch (error) {
      hangUp()
      await engine.containers.remove(id, { force: true }).catch(() => socket.destroy())
      if (!(error instanceof ChannelClosed)) throw error
      const message = await stderr
      if (message === '') throw new HostUnreachable(name, error)
      throw new PluginError(500, `${name}: the helper container failed: ${message}`)
    }
  }
  await converse(async () => {
    // Unlike the raw connection, this request fails when the host becomes unreachable.
    const waiting = await engine.stream({ method: 'POST', path: `/containers/${id}/wait?condition=removed` })
    removal = buffer(waiting).catch(() => socket.destroy())
    await channel.line()
    await engine.containers.start(id)
    await channel.receive()
  })
  const close = async (): Promise<void> => {
    hangUp()
    await removal
    socket.destroy()
  }
  return { channel, converse, close }
}

export const missingImage = ({ name }: Host): Refusal =>
  new Refusal(
    `${name} needs the image ${registratorImage} for the mounted files of a project; run "docker rollcall host upgrade"`,
  )

/** Writes an empty line to `stdout` once attached, and then the container's output. `signal` tells that nobody reads `stdout` any more. @returns the error output */
async function attach(socket: Duplex, id: string, stdout: PassThrough, signal: AbortSignal): Promise<string> {
  const raw = new Channel(socket, socket)
  let stderr = ''
  try {
    const path = `/containers/${id}/attach?stream=1&stdin=1&stdout=1&stderr=1`
    await raw.write(`POST ${path} HTTP/1.1\r\nHost: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`)
    const status = await raw.line()
    if (!/^\S+ (101|200)/.test(status)) return status
    while ((await raw.line()) !== '');
    stdout.write('\n')
    for (;;) {
      const header = await raw.read(8)
      for await (const chunk of raw.bytes(header.readUInt32BE(4))) {
        if (header[0] !== 1) stderr += chunk
        else if (!signal.aborted && !stdout.write(chunk)) await once(stdout, 'drain', { signal }).catch(() => {})
      }
    }
  } catch {
    return stderr.trim()
  } finally {
    stdout.end()
    socket.destroy()
  }
}
