/**
 * The user's containers, and the check that they work. The project `shop` has a service on each host, and the network `rollcall` has a
 * container on host1 and host3. All of them run test/docker/traffic-peer.ts, and each path has the virtual machine at one end.
 */
import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { addresses, type HostName, names, root, until } from '../../docker/hosts.ts'
import type { Report } from '../../docker/traffic-peer.ts'
import { docker, hosts, run, withToken, writeFile } from './cluster.ts'

const image = 'node:26-bookworm-slim'
const slowRounds = 'ROUND_MILLISECONDS=5000'
const directory = '/var/local/shop'
const services: Record<HostName, string> = { host1: 'web', host2: 'worker', host3: 'db' }
const peerHosts = ['host1', 'host3'] as const
const containers: (readonly [HostName, string])[] = [
  ...names.map((host) => [host, `shop-${services[host]}-1`] as const),
  ...peerHosts.map((host) => [host, `peer-${host}`] as const),
]

/** Runs a command in the project's directory on the virtual machine. */
export const inProject = (command: string): string => run('host3', `cd ${directory} && ${command}`)

/** The variable VERSION changes the service `web`. */
export function writeProject(): void {
  const service = (host: HostName, ...peers: string[]) => ({
    image,
    init: true,
    restart: 'unless-stopped',
    environment: [slowRounds],
    labels: { 'rollcall.host': host },
    volumes: ['./peer.mjs:/peer.mjs:ro'],
    command: ['node', '/peer.mjs', services[host], ...peers],
  })
  const db = service('host3', 'web', 'worker')
  const project = {
    services: {
      web: { ...service('host1', 'db'), environment: [slowRounds, 'VERSION'] },
      worker: service('host2', 'db'),
      db: { ...db, ports: ['7000:7000'], volumes: [...db.volumes, 'data:/data'] },
    },
    volumes: { data: {} },
  }
  writeFile('host3', `${directory}/compose.yml`, JSON.stringify(project))
  const program = stripTypeScriptTypes(readFileSync(`${root}/test/docker/traffic-peer.ts`, 'utf8'))
  for (const host of peerHosts) writeFile(host, `${directory}/peer.mjs`, program)
}

export function writeData(): void {
  inProject(`docker compose exec -T db sh -c 'echo saved >/data/row && sync /data/row /data'`)
}

export function assertData(): void {
  assert.equal(docker('host3', 'exec shop-db-1 cat /data/row'), 'saved')
}

export function startPeers(): void {
  for (const host of peerHosts) {
    const args = [host, ...peerHosts.filter((other) => other !== host)].map((each) => `peer-${each}.service.consul`)
    const options = `--network rollcall --dns 172.17.0.1 --expose 7000 -e ${slowRounds} -e SERVICE_NAME=peer-${host} -v ${directory}/peer.mjs:/peer.mjs:ro`
    docker(
      host,
      `run -d --name peer-${host} --init --restart always ${options} ${image} node /peer.mjs ${args.join(' ')}`,
    )
  }
}

/** Starts a container that needs no DNS, so that it sends to host1's containers before Rollcall has started, and after Rollcall is gone. */
export function startSender(): void {
  const targets = docker(
    'host1',
    `inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' peer-host1 shop-web-1`,
  )
  const loop = 'while :; do for address; do echo secret >/dev/udp/$address/9; done; read -t 1; done'
  docker(
    'host3',
    `run -di --name sender --init --restart always ${image} bash -c '${loop}' - ${targets.replace('\n', ' ')}`,
  )
}

/** Waits until traffic flows, names resolve and Rollcall reports no problem. */
export async function untilWorking(): Promise<void> {
  for (const [host, container] of containers) await untilAnswered(host, container)
  const expectedAddresses = { 'host1.node.consul': addresses.host1, 'server.example': '10.0.77.1' }
  for (const [name, address] of Object.entries(expectedAddresses))
    await until(`db resolves ${name}`, () =>
      docker('host3', `exec shop-db-1 getent ahostsv4 ${name}`).startsWith(`${address} `),
    )
  await until('host1 resolves db', () => hosts.dig('host1', 'shop-db.service.consul').join() === addresses.host3)
  const request = `exec 3<>/dev/tcp/${addresses.host3}/7000 && echo hello >&3 && timeout 60 head -n 1 <&3`
  assert.equal(run('host1', request), 'db hello')
  hosts.untilVotingAndSaved()
  for (const command of ['registry network', 'registry status'])
    await until(`${command} reports no problem`, () => run('host1', withToken(command)))
  assertData()
  assert.equal(run('host3', 'systemctl --failed --no-legend'), '')
}

/** Why the open connections of each container have ended so far. */
export function disconnects(): string[][] {
  return containers.map((each) => Object.values(reportOf(...each).peers).flatMap((peer) => peer.disconnects))
}

/** Waits for answers to DNS queries, TCP and UDP that are sent from now on, by the clock of the container's host. */
async function untilAnswered(host: HostName, container: string): Promise<void> {
  const now = Number(run(host, 'date +%s%3N'))
  await until(`all traffic of ${container} is answered`, () => {
    for (const [peer, { answered }] of Object.entries(reportOf(host, container).peers))
      for (const [kind, sentAt] of Object.entries(answered)) assert.ok(sentAt > now, `no answer from ${peer}: ${kind}`)
    return true
  })
}

function reportOf(host: HostName, container: string): Report {
  return JSON.parse(docker(host, `logs --tail 1 ${container}`))
}
