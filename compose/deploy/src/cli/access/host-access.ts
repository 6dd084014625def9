/** Connections to one host's Docker engine and agent: through local sockets, or through an ssh login that is renewed when it ends. */
import { once } from 'node:events'
import net, { type NetConnectOpts, type Socket } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import type { Dial } from 'rollcall-core/engine/engine'
import { hostTimeout, timeoutAdvice } from 'rollcall-core/engine/host-timeout'
import { messageOf } from 'rollcall-core/model/errors'
import { withSpares } from './spare-connections.ts'
import { PromptRequired, SshConnections } from './ssh-connections.ts'
import type { SshLogin, SshTarget } from './ssh-login.ts'

interface Dials {
  docker: Dial
  agent: Dial
}

export interface HostAccess extends Dials {
  /** Starts the login, unless it has started. */
  login(): Promise<unknown>
  /** Repeats a login that failed for lack of a passphrase, password or host key, and lets ssh prompt. */
  prompt(): Promise<unknown>
  /** Also closes the accesses that share the ssh connections. */
  close(): void
}

/** An agent in the host's network has no port 8400. */
const agentPorts = [8400, 8500]

/** The first request to a server. */
interface Probe {
  path: string
  timeout(): number
}
const agentProbe: Probe = { path: '/v1/status/leader', timeout: hostTimeout }
/** Shorter, because every command waits for all engines, but only for one agent. */
const dockerProbe: Probe = { path: '/_ping', timeout: () => Math.max(15_000, Math.ceil(hostTimeout() / 4)) }
export const defaultSocket = '/var/run/docker.sock'

/** @param url `unix://PATH`, or `ssh://[USER@]HOST[:PORT][/PATH][?jump=[USER@]HOST[:PORT]]` */
export function accessTo(url: string, connections = new SshConnections(false)): HostAccess {
  if (url.startsWith('ssh://')) return sshAccess(url, connections)
  const nothing = async () => {}
  return {
    docker: firstWorking(dockerProbe, [() => dial({ path: url.slice('unix://'.length) })]),
    agent: firstWorking(
      agentProbe,
      agentPorts.map((port) => () => dial({ host: '127.0.0.1', port })),
    ),
    login: nothing,
    prompt: nothing,
    close: nothing,
  }
}

interface SshUrl extends SshTarget {
  user: string
  host: string
  port: string
  path: string
}

export function parseSshUrl(text: string): SshUrl {
  const [url = '', jumpHost] = text.split('?jump=')
  const jump = jumpHost ? parseSshUrl(`ssh://${jumpHost}`).destination : ''
  const [, user = '', host = '', port = '', path = ''] =
    /^ssh:\/\/(?:([^/]*)@)?(\[.*\]|[^:/]*)(?::(\d+))?(\/.+)?/.exec(url) ?? []
  const bare = host.replace(/^\[|\]$/g, '')
  const prefix = user && `${user}@`
  return { destination: port ? `ssh://${prefix}${host}:${port}` : prefix + bare, jump, user, host: bare, port, path }
}

function sshAccess(url: string, connections: SshConnections): HostAccess {
  const { destination, jump, path } = parseSshUrl(url)
  const connection = connections.to(destination, jump)
  let current: { login: SshLogin; dials: Promise<Dials> } | undefined

  async function connected(): Promise<Dials> {
    const login = await connection.login().catch((error) => {
      if (!(error instanceof PromptRequired)) throw error
      throw new Error(`${error.message} Check that "ssh ${jump && `-J ${jump} `}${destination}" works without a prompt`)
    })
    if (current?.login !== login) {
      current = { login, dials: dialsThrough(login, path) }
      if (connection.mayStayOpen) login.disableNagle()
    }
    return current.dials
  }

  const dialTo = (server: keyof Dials) => async () => {
    const used = await connected()
    try {
      return await used[server]()
    } catch (error) {
      if (current && server === 'docker') current.login.hasFailedToReachDocker = true
      // ssh closes its sockets a moment before it exits.
      await Promise.race([current?.login.ended, pause(300)])
      const renewed = await connected()
      if (renewed === used) throw error
      return renewed[server]()
    }
  }
  return {
    docker: dialTo('docker'),
    agent: dialTo('agent'),
    login: connected,
    prompt: () => connection.prompt(),
    close: () => connections.close(),
  }
}

/** Remote commands take over where the server forbids forwarding, or where Docker's socket has another path. */
async function dialsThrough(login: SshLogin, path: string): Promise<Dials> {
  const sockets = await login.forward([path || defaultSocket, ...agentPorts.map((port) => `127.0.0.1:${port}`)])
  const forwarded = (index: number) => async () => login.watch(await dial({ path: sockets[index] as string }))
  const command = (text: string) => async () => {
    const { socket, ended } = login.run(text)
    return Object.assign(socket, { ended })
  }
  const relay = (port: number) =>
    command(`bash -c 'exec 3<>/dev/tcp/127.0.0.1/${port} || exit; cat <&0 >&3 2>&- & cat <&3; kill $! 2>&-'`)
  // A restricted account may allow only the command that Docker itself sends.
  const commands = [dialCommand(path), ...(path ? [] : ['docker system dial-stdio'])]
  const confirmed = (index: number): Dial | undefined =>
    login.responding.has(sockets[index] as string) ? withSpares(forwarded(index)) : undefined
  return {
    docker: confirmed(0) ?? firstWorking(dockerProbe, [forwarded(0), ...commands.map((each) => command(each))]),
    agent: confirmed(1) ?? firstWorking(agentProbe, [forwarded(1), forwarded(2), ...agentPorts.map(relay)]),
  }
}

/** The remote command that connects to the engine. Like scripts/host/local-engine.sh, the command avoids the host's own context `rollcall`. */
export function dialCommand(path: string): string {
  if (path) return `docker -H unix://${path} system dial-stdio`
  const endpoint = '$(docker context inspect --format {{.Endpoints.docker.Host}} 2>/dev/null </dev/null)'
  return `sh -c 'case ${endpoint} in */rollcall/docker.sock) unset DOCKER_HOST; export DOCKER_CONTEXT=default; esac; exec docker system dial-stdio'`
}

export async function dial(options: NetConnectOpts): Promise<Socket> {
  const socket = net.connect({ ...options, allowHalfOpen: true })
  await once(socket, 'connect')
  return socket
}

/** Opens a connection. `ended` has the message of a remote command. */
type Route = () => Promise<Socket & { ended?: Promise<string> }>

/** Uses the first route on which an HTTP server responds. ssh accepts a connection even if the server then refuses to forward it. */
function firstWorking(request: Probe, routes: readonly Route[]): Dial {
  let chosen: Promise<Route> | undefined
  async function choose(): Promise<Route> {
    let failure: unknown
    for (const route of routes) {
      try {
        await probe(await route(), request)
        return route
      } catch (error) {
        failure = error
        // The other routes lead to the same server.
        if (error instanceof NoResponse) break
      }
    }
    chosen = undefined
    throw new Error(messageOf(failure))
  }
  return async () => {
    chosen ??= choose()
    return (await chosen)()
  }
}

class NoResponse extends Error {}

async function probe(socket: Awaited<ReturnType<Route>>, { path, timeout }: Probe): Promise<void> {
  socket.setTimeout(timeout()).write(`GET ${path} HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n`)
  const reply = await new Promise((resolve, reject) => {
    for (const event of ['data', 'end', 'error']) socket.once(event, resolve)
    socket.once('timeout', () => {
      socket.destroy()
      reject(new NoResponse(`no response in time. ${timeoutAdvice}`))
    })
  })
  const isHttp = String(reply).startsWith('HTTP/')
  // A remote command that has closed its output is about to exit with a message.
  const message = !isHttp && (socket.readableEnded || reply instanceof Error) && (await socket.ended)
  socket.destroy()
  if (!isHttp) throw new Error(message || `unexpected response: ${String(reply ?? 'none').slice(0, 80)}`)
}
