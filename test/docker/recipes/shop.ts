/** The project of the recipes on the laptop, with its images, its provider and a customer. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { appendFileSync, chmodSync, cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Project } from '../deploy/project.ts'
import { addresses, type CommandResult, type HostName, names, root, until } from '../hosts.ts'
import { LaptopCluster } from '../laptop-cluster.ts'

/** Only the switch has a route to this address. */
const floatingIp = '203.0.113.50'
export const providerEndpoint = 'http://10.0.77.1:9100'
export const cluster = new LaptopCluster('recipes')
export const shop = new Project(cluster, 'shop')
const { hosts, folder } = cluster
const fixtures = join(root, 'test/docker/recipes')

export const readFile = (name: string): string => readFileSync(`${folder}/shop/${name}`, 'utf8')

export async function setUp(): Promise<void> {
  if (!cluster.setUp()) return
  await cluster.pebble.start(floatingIp)
  const double = [
    process.execPath,
    `${fixtures}/hetzner-double.ts`,
    providerEndpoint,
    floatingIp,
    ...Object.values(addresses),
  ]
  spawn('ip', ['netns', 'exec', `${hosts.set}-switch`, ...double], { stdio: 'ignore' }).unref()
  const tools = hosts.must(['scripts/tools/peer-conda.sh', 'go-sops', 'age']).trim()
  for (const name of ['sops', 'age-keygen']) symlinkSync(`${tools}/bin/${name}`, `${folder}/bin/${name}`)
  writeFileSync(`${folder}/bin/scp`, `#!/bin/sh\nexec /usr/bin/scp -F ${folder}/config "$@"\n`, { mode: 0o755 })
  buildImages()
  for (const host of names.slice(1)) loadImages(host)
  // As in the provider's networks.
  for (const host of names) hosts.type(host, 'ip link set ens160 mtu 1450')
  for (const name of ['compose.yml', 'app.py']) cpSync(`${fixtures}/${name}`, `${folder}/shop/${name}`)
  shop.write('.env', 'API_KEY=first-key\nCOMPOSE_FILE=compose.yml:secrets.yml:uploads.yml:upgrade.yml:plain.yml\n')
  for (const name of ['upgrade.yml', 'plain.yml']) shop.write(name, { services: {} })
  shop.write('secrets/db_password', 'first-password\n')
  shop.write('old-uploads/logo.png', 'logo')
  chmodSync(`${folder}/shop/secrets/db_password`, 0o600)
  await run('chmod 644 app.py; install -d -o 1000 exports')
}

function buildImages(): void {
  const context = `${folder}/images`
  const debian = (...packages: string[]): string => hosts.must(['test/docker/debian-image.sh', ...packages]).trim()
  const conda = hosts.must(['scripts/tools/peer-conda.sh', 'postgresql=17']).trim()
  cpSync(fixtures, context, { recursive: true })
  cpSync(debian('postgresql', 'dash', 'coreutils'), `${context}/debian.tar`)
  hosts.must(['tar', '-cf', `${context}/conda.tar`, '-C', conda, '--exclude=*.a', 'bin', 'lib', 'share'])
  hosts.type(
    'host1',
    `set -e; export DOCKER_BUILDKIT=0
    docker build -q --target old -t postgres:15 ${context}
    docker build -q --build-arg PREFIX=${conda} -t postgres:17 ${context}
    docker import - python <${debian('python3-psycopg2', 'python3-redis', 'busybox')}
    printf 'FROM python\\nRUN ["busybox", "ln", "-s", "/bin/busybox", "/usr/bin/chown"]' | docker build -q -t python -
    docker save -o ${folder}/shop.tar postgres:15 postgres:17 python`,
  )
}

/** Stands in for an image registry. */
export const loadImages = (host: HostName): string => hosts.type(host, `docker load -q -i ${folder}/shop.tar`)

/** Runs commands in the project's directory, up to the first failure, and confirms their plans. */
export function run(commands: string): Promise<string> {
  const confirmed = commands.replaceAll(/rollcall (init|restore|failover|host remove)|leave\.sh/g, '$& --yes')
  return cluster.operate(`set -eo pipefail; cd ${shop.directory}\n${confirmed}`)
}

/** The first successful response. */
export function responseOf(request: () => CommandResult | Promise<CommandResult>): Promise<unknown> {
  return until('the shop responds', async () => {
    const { code, stdout, output } = await request()
    assert.equal(code, 0, output)
    return JSON.parse(stdout)
  })
}

export const get = (path: string): Promise<unknown> => responseOf(() => cluster.visit(path, floatingIp))

/** Sends the request only once. */
export async function change(path: string): Promise<void> {
  await get('/version')
  const { code, output } = cluster.visit(path, floatingIp)
  assert.equal(code, 0, output)
}

/** Writes to the database, the volume and the bind mount. The receipts are in a file, for later runs with KEEP=1. */
export async function buy(item: string): Promise<void> {
  await change(`/buy/${item}`)
  appendFileSync(`${folder}/receipts`, `${item}\n`)
}

export function expectedOrders(): Record<string, string[]> {
  const items = readFileSync(`${folder}/receipts`, 'utf8').trim().split('\n').sort()
  return { rows: items, exports: items, uploads: [...items, 'logo'].sort() }
}

export const assertOrders = async (): Promise<void> => assert.deepEqual(await get('/orders'), expectedOrders())

export async function untilProtected(): Promise<void> {
  await until('the standbys are ready', async () => {
    assert.match((await cluster.start('docker rollcall status').result).output, /Recovers from the loss of any host/)
    return true
  })
}

export async function handOver(): Promise<void> {
  await untilProtected()
  const owner = shop.layout().db
  await run('docker rollcall failover shop')
  assert.notEqual(shop.layout().db, owner)
}
