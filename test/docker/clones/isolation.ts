/** What a worker can connect to. All servers are in the namespaces of the test's hosts and of their switch. */
import assert from 'node:assert/strict'
import { Project } from '../deploy/project.ts'
import { addresses, type HostName, names, until } from '../hosts.ts'
import { behindSwitch } from '../traefik.ts'
import { cluster, productionHost, run } from './shop.ts'

const { hosts } = cluster
/** `startPublicResolver` gives this address the name server.example. */
const mailAddress = '10.0.77.1'
const port = 2525

/** Listens behind the switch, and at all addresses of each host. `scripts/hosts.sh down` ends the servers. */
export function startMailServers(): void {
  const program = `net.createServer((socket) => socket.resume().on("error", () => {})).listen(${port})`
  const command = `setsid --fork ${process.execPath} -e '${program}' </dev/null >/dev/null 2>&1`
  assert.equal(behindSwitch(hosts, 'sh', '-c', command).code, 0)
  for (const host of names) hosts.type(host, command)
}

/** @returns for each target the address that has accepted the connection, "unknown name" or "no connection" */
async function probe(project: string, targets: readonly string[]): Promise<Record<string, string>> {
  return JSON.parse(
    await run(`docker rollcall compose -p ${project} exec -T worker python3 /probe.py ${targets.join(' ')}`),
  )
}

function addressesOf(host: HostName, container: string): string[] {
  const format = '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}'
  return hosts.type(host, `docker inspect --format '${format}' ${container}`).split(' ')
}

export async function assertReachesMailServer(project: string): Promise<void> {
  assert.deepEqual(Object.values(await probe(project, [`server.example:${port}`])), [mailAddress])
}

export async function assertIsolated(clone: string): Promise<void> {
  const { host } = new Project(cluster, clone).containers()[0] ?? assert.fail(`${clone} has no container`)
  const [ownDatabase = ''] = addressesOf(host, `${clone}-db-1`)
  const database = addressesOf(productionHost, 'shop-db-1').map((address) => `${address}:5432`)
  const outsideNames = [`server.example:${port}`, 'shop-web.service.consul:8000', 'shop-db-1.shop_default:5432']
  const outsideAddresses = [`${mailAddress}:${port}`, `${addresses[host]}:${port}`, ...database]
  await until("production's worker reaches all that the clone must not reach", async () => {
    for (const [target, outcome] of Object.entries(await probe('shop', [...outsideNames, ...outsideAddresses])))
      assert.match(outcome, /^\d/, `${target}: ${outcome}`)
    return true
  })
  // These include the address of each bridge.
  const hostAddresses = hosts.type(host, 'ip -oneline address show scope global').match(/(?<=inet6? )[^/ ]+/g) ?? []
  const unreachable = [...outsideAddresses, ...hostAddresses.map((address) => `${address}:${port}`)]
  const ownNames = ['db:5432', 'shop-db-1:5432']
  assert.deepEqual(await probe(clone, [...ownNames, ...outsideNames, ...unreachable]), {
    ...Object.fromEntries(ownNames.map((target) => [target, ownDatabase])),
    ...Object.fromEntries(outsideNames.map((target) => [target, 'unknown name'])),
    ...Object.fromEntries(unreachable.map((target) => [target, 'no connection'])),
  })
}
