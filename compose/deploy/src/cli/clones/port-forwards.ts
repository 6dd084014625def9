/** `clone --publish`: forwards ports of this machine's loopback address to the services of a clone, until the user presses Ctrl-C. */

import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect } from 'node:http2'
import { type AddressInfo, createServer } from 'node:net'
import { duplexPair, pipeline } from 'node:stream'
import { print } from 'registrator/print'
import type { ContainerOnHost, Host } from 'rollcall-core/engine/hosts'
import { recoveryImage, recoveryProgram } from 'rollcall-core/model/backups/recovery-plan'
import { PluginError } from 'rollcall-core/model/errors'
import { listOf, union } from 'rollcall-core/model/lists'
import type { Channel } from 'rollcall-core/protocol/channel'
import { createHelper, runHelper } from 'rollcall-core/protocol/helper-container'
import { serviceOf } from '../../operations/backups/backed-up-data.ts'
import { containersOf, observeProject } from '../../operations/projects/project-state.ts'
import type { Resources } from '../../resources/resources.ts'
import { UsageError } from '../command-line.ts'

interface Forward {
  service: string
  port: number
}

export function parseForward(text: string): Forward {
  const [, service, port] = /^([\w.-]+):(\d{1,5})(?:\/tcp)?$/.exec(text) ?? []
  if (service !== undefined && Number(port) > 0 && Number(port) < 65_536) return { service, port: Number(port) }
  throw new UsageError(`--publish is ${JSON.stringify(text)}; expected a service and its TCP port, such as web:80`)
}

/** Ends only with an error. Docker removes the helpers when this process exits. */
export async function forwardPorts(resources: Resources, name: string, forwards: readonly Forward[]): Promise<void> {
  const state = await observeProject(resources, name, await resources.records.project(name))
  const running = containersOf(state).filter(({ container }) => container.State === 'running')
  const containers = forwards.map(({ service }): ContainerOnHost => {
    const found = running.find(({ container }) => serviceOf(container) === service)
    if (found)
      return { host: resources.hosts.all.find((each) => each.name === found.host) as Host, id: found.container.Id }
    const services = listOf(union(running.map(({ container }) => serviceOf(container)))) || 'none'
    throw new PluginError(
      404,
      `${name} has no running service ${JSON.stringify(service)}. Its running services: ${services}`,
    )
  })
  await Promise.all(
    forwards.map(async (forward, at) => {
      const { host, id } = containers[at] as ContainerOnHost
      const helper = await createHelper(host, {
        name: `rollcall-forward-${name}-${randomBytes(4).toString('hex')}`,
        image: recoveryImage,
        NetworkMode: `container:${id}`,
        program: [...recoveryProgram, 'forward'],
      })
      // The helper would keep the network namespace of a container that has stopped.
      const stopped = host.engine
        .stream({ method: 'POST', path: `/containers/${id}/wait` })
        .then((body) => body.toArray())
      stopped.catch(() => {})
      await runHelper(host, helper, (channel) => serveForward(resources, channel, forward, stopped))
      throw new PluginError(500, `${forward.service} has stopped, so its port is no longer forwarded`)
    }),
  )
}

/** Listens on the service's port if that is free, and otherwise on any free port. */
export async function serveForward(
  { log }: Pick<Resources, 'log'>,
  channel: Channel,
  { service, port }: Forward,
  ended: Promise<unknown>,
): Promise<void> {
  const [near, far] = duplexPair()
  const session = connect('http://localhost', { createConnection: () => near })
  const end = Promise.race([ended, once(session, 'close')])
  end.catch(() => {})
  const send = async (chunks: AsyncIterable<Buffer>): Promise<void> => {
    for await (const chunk of chunks) await channel.write(chunk)
  }
  pipeline(channel.bytes(Infinity), far, send, (error) => session.destroy(error ?? undefined))
  const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    const stream = session.request({ ':method': 'CONNECT', ':authority': `localhost:${port}` })
    let isAccepted = false
    stream.once('response', () => {
      isAccepted = true
    })
    stream.once('error', () => isAccepted || log(`Warning: ${service} does not accept connections on port ${port}.`))
    pipeline(socket, stream, socket, () => {})
  })
  const listen = (wanted: number): Promise<unknown> => once(server.listen(wanted, '127.0.0.1'), 'listening')
  try {
    await listen(port).catch(() => listen(0))
    print(
      `Forwarding 127.0.0.1:${(server.address() as AddressInfo).port} to port ${port} of ${service}. To stop, press Ctrl-C.`,
    )
    await end
  } finally {
    server.close()
    session.destroy()
  }
}
