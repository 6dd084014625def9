/** Chooses a DNS port that this process may use. */
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import type { AgentConfig } from '../config/agent-config.ts'
import type { Log } from '../io/io.ts'

/** Consul's DNS port, which needs no privileges. */
const unprivilegedPort = 8600

/**
 * Falls back to port 8600 if the default of the image, 53, is privileged here: a container may use it in a network of its
 * own, but mostly not in that of its host.
 */
export async function withUsableDnsPort(config: AgentConfig, log: Log): Promise<AgentConfig> {
  const { explicitPorts, ports } = config
  if (explicitPorts.dns || ports.dns < 1 || (await isAllowed(ports.dns))) return config
  const message = `serving DNS on port ${unprivilegedPort}, because port ${ports.dns} requires root on this host; use -dns-port to choose a different port`
  log('warn', 'agent', message)
  return { ...config, ports: { ...ports, dns: unprivilegedPort } }
}

/** True also for a port that is in use: listening reports that. */
async function isAllowed(port: number): Promise<boolean> {
  const socket = createSocket('udp4')
  try {
    socket.bind({ port, address: '127.0.0.1', exclusive: true })
    await once(socket, 'listening')
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'EACCES'
  } finally {
    socket.close()
  }
}
