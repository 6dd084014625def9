/** The shop of the clones' test on three hosts, with its visitors. With KEEP=1, the hosts stay for a later run of single tests. */
import assert from 'node:assert/strict'
import { cpSync } from 'node:fs'
import { dirname } from 'node:path'
import { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { addresses, root, until } from '../hosts.ts'
import { PrivateHosts } from '../private-hosts.ts'
import { behindSwitch, importTraefik } from '../traefik.ts'

export interface Orders {
  rows: string[]
  uploads: string[]
  exports: string[]
}

export const cluster = new DeployCluster(new PrivateHosts('clones'))
export const shop = new Project(cluster, 'shop')
/** The user's host, so production mounts ./exports of the checkout, which no clone may do. */
export const productionHost = 'host1'
export const stagingSite = 'staging.example.com'
const productionSite = 'shop.example.com'
const { hosts, network } = cluster

/** @returns false if an earlier run has kept the hosts */
export async function startCluster(): Promise<boolean> {
  if (process.env.KEEP && network.resume()) return false
  await cluster.startHosts({ hasDockerDns: true })
  importTraefik(hosts, ['host1'])
  await network.join('', { host1: '--with traefik' })
  await cluster.type('docker rollcall connect')
  buildImages()
  return true
}

export function stopCluster(): void {
  if (!process.env.KEEP) cluster.stop()
}

/** The plugin has to copy the images to any other host. */
function buildImages(): void {
  const context = `${dirname(hosts.disk('host1'))}/images`
  const debian = (...packages: string[]): string => hosts.must(['test/docker/debian-image.sh', ...packages]).trim()
  cpSync(`${root}/test/docker/recipes`, context, { recursive: true })
  cpSync(debian('postgresql', 'dash', 'coreutils'), `${context}/debian.tar`)
  hosts.type(productionHost, `DOCKER_BUILDKIT=0 docker build -q --target old -t postgres:15 ${context}`)
  hosts.type(productionHost, `docker import - python <${debian('python3-psycopg2', 'python3-redis', 'busybox')}`)
}

export async function deployShop(override: string): Promise<void> {
  shop.write('compose.override.yml', override)
  shop.write('.env', `API_KEY=real-key\nDOMAIN=${productionSite}\n`)
  shop.write('staging.env', `API_KEY=test-key\nDOMAIN=${stagingSite}\n`)
  shop.write('db_password', 'secret\n')
  await inProject(
    `install -m 644 ${root}/test/docker/{clones/{compose.yml,probe.py},recipes/app.py} .
    chmod 644 db_password; mkdir -p exports
    docker rollcall compose up -d --wait`,
  )
  assert.deepEqual(shop.layout(), { db: productionHost, web: productionHost, worker: productionHost })
}

/** Runs commands where no Compose file is, up to the first failure, and confirms their plans. @returns the standard output */
export function run(commands: string): Promise<string> {
  return cluster.type(`set -eo pipefail\n${commands.replaceAll(/--end-isolation|--replace/g, '$& --yes')}`)
}

export const inProject = (commands: string): Promise<string> => run(`cd ${shop.directory}\n${commands}`)

/** Sends one request through Traefik. */
export function visit<T>(path: string, site = productionSite): T {
  const curl = ['curl', '-fsS', '--noproxy', '*', '--max-time', '60', '-H', `Host: ${site}`]
  const { code, output, stdout } = behindSwitch(hosts, ...curl, `http://${addresses.host1}${path}`)
  assert.equal(code, 0, output)
  return JSON.parse(stdout)
}

export const ordersAt = (site = productionSite): Promise<Orders> =>
  until(`${site} responds`, () => visit<Orders>('/orders', site))

/** Adds a row, an upload and an export. @returns the orders afterwards */
export async function buy(item: string, site = productionSite): Promise<Orders> {
  await until(`${site} reaches its database`, () => visit('/version', site))
  visit(`/buy/${item}-${Date.now()}`, site)
  return ordersAt(site)
}

/** For a project without a site. */
export function ordersInside(project: string): Promise<Orders> {
  const request = `docker rollcall compose -p ${project} exec -T worker busybox wget -qO- http://web:8000/orders`
  return until(`${project} responds`, async () => JSON.parse(await run(request)))
}

/** @returns the time of the backup */
export async function backUp(): Promise<string> {
  const output = await run('docker rollcall backup now shop')
  return /\d{4}-\S+Z/.exec(output)?.[0] ?? assert.fail(output)
}
