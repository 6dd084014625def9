/**
 * `docker rollcall serve`: the proxy behind the context. It logs in when a client connects, and logs out when it is idle.
 * A client that connects after a host has joined or left gets a new proxy, while earlier connections finish on the former one.
 */

import { once } from 'node:events'
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import http from 'node:http'
import net, { type Server, type Socket } from 'node:net'
import { dirname } from 'node:path'
import { print } from 'registrator/print'
import { messageOf, PluginError } from 'rollcall-core/model/errors'
import { requireSupportedHosts } from '../../engine/supported-release.ts'
import { createProxy, type DockerProxy } from '../../proxy/proxy.ts'
import { contextSocket, sshAgentLink } from './context.ts'
import { Logins } from './logins.ts'
import { type OpenedCluster, openCluster } from './open-cluster.ts'
import { readSettings } from './settings.ts'

/** How long a list of hosts counts as current. One Compose command opens many connections. */
const listLifetime = 2000

export async function serve(environment: NodeJS.ProcessEnv): Promise<number> {
  const isActivated = environment.LISTEN_PID === String(process.pid)
  const idleTime = Number(environment.ROLLCALL_IDLE_SECONDS || 60) * 1000
  if (!(idleTime > 0)) throw new PluginError(400, 'ROLLCALL_IDLE_SECONDS: expected a positive number')
  if (isActivated && existsSync(sshAgentLink(environment))) environment.SSH_AUTH_SOCK = sshAgentLink(environment)
  const mayPrompt = !isActivated && process.stderr.isTTY
  const open = async () => {
    const entry = () => environment.ROLLCALL_ENGINES || readSettings(environment)?.entry
    const cluster = await openCluster(environment, new Logins(mayPrompt))
    await requireSupportedHosts(cluster.hosts).catch((error) => {
      cluster.close()
      throw error
    })
    const opened = entry()
    return { ...cluster, isOutdated: async () => entry() !== opened || cluster.isOutdated() }
  }
  const proxies = new Proxies(open, createProxy, () => performance.now())
  const stopped = Promise.withResolvers<unknown>()
  let connections = 0
  const idle = setTimeout(() => {
    if (connections > 0) return
    if (isActivated) stopped.resolve(0)
    else void proxies.close()
  }, idleTime)
  const server = net.createServer({ allowHalfOpen: true, pauseOnConnect: true }, (socket) => {
    connections++
    socket.once('close', () => {
      if (--connections === 0) idle.refresh()
    })
    void proxies.accept(socket)
  })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, stopped.resolve)
  if (isActivated) server.listen({ fd: 3 })
  else await listen(server, contextSocket(environment))
  await stopped.promise
  server.close()
  await proxies.close()
  return 0
}

async function listen(server: Server, path: string): Promise<void> {
  const other = net.connect(path)
  if (await once(other, 'connect').catch(() => false))
    throw new PluginError(
      409,
      `the context is already served at ${path}, by systemd or by another "docker rollcall serve"`,
    )
  if (Buffer.byteLength(path) > 103)
    throw new PluginError(400, `${path} is too long for a socket; set DOCKER_CONFIG to a shorter path`)
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
  rmSync(path, { force: true })
  const umask = process.umask(0o177)
  server.listen(path)
  process.umask(umask)
  await once(server, 'listening')
  print(`Serving the context "rollcall" at ${path}`)
}

interface OpenProxy {
  cluster: OpenedCluster
  proxy: DockerProxy
  connections: number
  checkedAt: number
}

/** Hands each connection to a proxy that knows the current hosts. */
export class Proxies {
  readonly #open: () => Promise<OpenedCluster>
  readonly #createProxy: typeof createProxy
  readonly #now: () => number
  readonly #all = new Set<OpenProxy>()
  #current: OpenProxy | undefined
  #refresh: Promise<OpenProxy> | undefined

  constructor(open: () => Promise<OpenedCluster>, create: typeof createProxy, now: () => number) {
    this.#open = open
    this.#createProxy = create
    this.#now = now
  }

  async accept(socket: Socket): Promise<void> {
    socket.on('error', () => {})
    try {
      this.#refresh ??= this.#refreshed().finally(() => {
        this.#refresh = undefined
      })
      const opened = await this.#refresh
      if (socket.destroyed) return
      opened.connections++
      socket.once('close', () => {
        opened.connections--
        this.#closeIfRetired(opened)
      })
      opened.proxy.server.emit('connection', socket)
    } catch (error) {
      const body = JSON.stringify({ message: messageOf(error) })
      const headers = { 'content-type': 'application/json', connection: 'close' }
      http.createServer((_, response) => response.writeHead(503, headers).end(body)).emit('connection', socket)
    }
    socket.resume()
  }

  async close(): Promise<void> {
    this.#current = undefined
    await Promise.all([...this.#all].map((opened) => this.#close(opened)))
  }

  async #refreshed(): Promise<OpenProxy> {
    const former = this.#current
    if (former && this.#now() - former.checkedAt < listLifetime) return former
    // A rejected token may have been replaced in the settings. While no agent responds, no project can be locked.
    if (former && !(await former.cluster.isOutdated().catch((error) => error.status === 403))) {
      former.checkedAt = this.#now()
      return former
    }
    this.#current = undefined
    if (former) this.#closeIfRetired(former)
    const cluster = await this.#open()
    this.#current = { cluster, proxy: this.#createProxy(cluster), connections: 0, checkedAt: this.#now() }
    this.#all.add(this.#current)
    return this.#current
  }

  #closeIfRetired(opened: OpenProxy): void {
    if (opened !== this.#current && opened.connections === 0) void this.#close(opened)
  }

  async #close(opened: OpenProxy): Promise<void> {
    if (!this.#all.delete(opened)) return
    await opened.proxy.close().catch((error) => opened.cluster.log(messageOf(error)))
    opened.cluster.close()
  }
}
