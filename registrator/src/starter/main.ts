/**
 * The starter does on a host what the registry cannot do from its container: it starts the registry when Docker has given it up, tells it which
 * name servers the host has now, and passes its queries on to them. It also tells it when the host stops passing on its packets, and which
 * ports listen on a public address, and samples the resource use of the host and its containers.
 *
 *   starter.mjs SOCKET...     uses the first path that is a socket, as the engine's
 *
 *   HOST_ROOT      environment: where the host's root directory is mounted. Without it, name servers and resources are left alone
 *   MEASURE_SIZES  environment: `no` leaves out the sizes of volumes and containers
 *   DNS_BIND       environment: the address at which the registry answers
 *   AGENT_URL      environment: the HTTP API of a registry in a container network, with CONSUL_HTTP_TOKEN or its file. Without it, forwarding is not watched
 *   HOST_AGENT_URL environment: replaces AGENT_URL for a registry in the host's network
 *   NETWORK_ENDPOINT   environment: ADDRESS:PORT of a tunnel host. Database ports are watched only if that address is public
 */

import { statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { networkInterfaces } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import type { Condition } from 'registry/notice-debouncer'
import { relayOf } from 'registry/resolv-conf'
import { ProblemPoller } from '../notices/problem-poller.ts'
import { print } from '../print.ts'
import { dnsRelay } from './dns-relay.ts'
import { FailedContainers } from './failed-containers.ts'
import { HostNameservers } from './host-nameservers.ts'
import { oldImages } from './old-images.ts'
import { connectionWay, PacketForwarding } from './packet-forwarding.ts'
import { publicPorts } from './public-ports.ts'
import { reportToAgent, sendToAgent } from './report-to-agent.ts'
import { sampleReporter } from './resources/sample-reporter.ts'
import { Sampler } from './resources/sampler.ts'

/** The copy of resolv.conf, in the volume that the registry has, too. */
const resolvFile = '/host-dns/resolv.conf'
const { STARTER_INTERVAL = '5', HOST_ROOT, DNS_BIND = '', AGENT_URL = '' } = process.env
const { HOST_AGENT_URL = '', NETWORK_ENDPOINT = '' } = process.env
const endpointAddress = NETWORK_ENDPOINT.replace(/:\d+$/, '')
const every = Number(STARTER_INTERVAL) * 1000
const say = (message: string): void => print(`starter: ${message}`)
for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => process.exit(0))

async function relayNameservers(root: string): Promise<void> {
  const nameservers = new HostNameservers({ root, copy: resolvFile, own: DNS_BIND, say })
  // The relay starts first, so that the registry never finds servers without the way to them.
  await dnsRelay(relayOf(resolvFile), (address) => nameservers.has(address)).catch((error: Error) =>
    say(`cannot start the DNS relay, so the agent must query the DNS servers directly: ${error.message}`),
  )
  nameservers.update()
  setInterval(() => nameservers.update(), every)
}

function hostAddresses(): string[] {
  return Object.values(networkInterfaces()).flatMap((addresses = []) => addresses.map(({ address }) => address))
}

async function findPublicPorts(containers: FailedContainers | undefined): Promise<Condition[]> {
  // A host in a home network has a public IPv6 address too, but its router blocks incoming connections.
  const addresses = [endpointAddress, ...hostAddresses().filter((address) => !address.includes(':'))]
  if (containers === undefined) return []
  return publicPorts((path) => containers.read(path), addresses).catch(() => [])
}

function watchHost(containers: FailedContainers | undefined): void {
  const forwarding = new PacketForwarding({
    setting: () => readFile('/proc/sys/net/ipv4/ip_forward', 'utf8'),
    way: () => connectionWay(DNS_BIND, 53),
  })
  const poller = new ProblemPoller({
    find: async () => [
      ...(AGENT_URL === '' ? [] : await forwarding.faults()),
      ...(await findPublicPorts(containers)),
      ...(containers ? await oldImages((path) => containers.read(path), Date.now()).catch(() => []) : []),
    ],
    report: (notices) => reportToAgent(AGENT_URL || HOST_AGENT_URL, process.env, notices),
    wall: Date.now,
  })
  keepPolling(poller)
}

function watchResources(root: string, socketPath: string, agent: string): void {
  const setting = process.env.MEASURE_SIZES || 'yes'
  const measuresSizes = setting === 'yes'
  if (!measuresSizes && setting !== 'no')
    say(`not measuring sizes: set MEASURE_SIZES in compose/.env to yes or no instead of ${JSON.stringify(setting)}`)
  const find = sampleReporter({
    sampler: new Sampler({ root, socketPath, measuresSizes, clock: () => performance.now(), wall: Date.now }),
    send: (sample) => sendToAgent(`${agent}/v1/rollcall/resource-sample`, process.env, sample),
    say,
  })
  keepPolling(
    new ProblemPoller({
      find,
      report: (notices) => reportToAgent(agent, process.env, notices, 'resources'),
      wall: Date.now,
    }),
  )
}

function keepPolling(poller: ProblemPoller): void {
  const look = async (): Promise<void> => void setTimeout(look, await poller.poll())
  setTimeout(look, every)
}

async function startFailedContainers(containers: FailedContainers): Promise<never> {
  for (let said = ''; ; await pause(every)) {
    const failure = await containers.start().then(
      () => undefined,
      (error: NodeJS.ErrnoException) => error,
    )
    const group = failure?.code === 'EACCES' ? '; set DOCKER_GID in .env to the group ID of that socket' : ''
    const message = failure === undefined ? '' : `the Docker daemon is not responding: ${failure.message}${group}`
    if (message !== '' && message !== said) say(message)
    said = message
    // A restarted engine has a new socket, which only a restart of this container mounts.
    if (failure?.code === 'ECONNREFUSED') process.exit(1)
  }
}

async function main(): Promise<void> {
  if (HOST_ROOT !== undefined) await relayNameservers(HOST_ROOT)
  const socketPath = process.argv.slice(2).find((path) => statSync(path, { throwIfNoEntry: false })?.isSocket())
  const containers = socketPath === undefined ? undefined : new FailedContainers(socketPath, say)
  const agent = AGENT_URL || HOST_AGENT_URL
  if (agent) watchHost(containers)
  if (agent && HOST_ROOT && socketPath) watchResources(HOST_ROOT, socketPath, agent)
  if (containers !== undefined) return startFailedContainers(containers)
  say(
    `none of ${process.argv.slice(2).join(', ')} is a socket, so containers that Docker fails to start will not be restarted`,
  )
  setInterval(() => {}, 2 ** 31 - 1)
}

void main()
