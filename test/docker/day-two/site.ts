/** The secured cluster of day-two.test.ts, with notifications, and the commands that its operator types. */
import { randomUUID } from 'node:crypto'
import { chmodSync, cpSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type HostName, names, root } from '../hosts.ts'
import { PrivateHosts } from '../private-hosts.ts'
import { Monitor, webhook } from './monitor.ts'

export const project = 'book_shop'
export const password = randomUUID()
export const network = new PrivateHosts('day-two')
export const { hosts } = network
export const registry = network.registry.bind(network)
export const monitor = new Monitor(hosts)

/** The Debian packages of each image. */
const images = {
  nginx: ['nginx', 'busybox'],
  python: ['python3-psycopg2', 'python3-redis', 'busybox'],
  postgres: ['postgresql', 'dash', 'coreutils'],
}
const home = (host: HostName): string => network.script(host, '..')

export async function startCluster(): Promise<void> {
  network.up()
  for (const [name, packages] of Object.entries(images)) {
    const archive = hosts.must(['test/docker/debian-image.sh', ...packages]).trim()
    await Promise.all(names.map((host) => network.type(host, `docker import - ${name} <${archive}`)))
  }
  for (const host of names) {
    copyProject(join(home(host), project))
    configureNotifications(host)
  }
  await network.join(`--projects ${project}`)
  monitor.start(network.managementToken)
}

export function stopCluster(): void {
  monitor.stop()
  network.down()
}

function copyProject(folder: string): void {
  cpSync(join(root, 'test/docker/day-two'), folder, { recursive: true })
  for (const file of readdirSync(folder)) chmodSync(join(folder, file), 0o644)
  writeFileSync(join(folder, '.env'), `POSTGRES_PASSWORD=${password}\n`)
}

/** Follows docs/reference/notifications.md. An override file shortens the pause. */
function configureNotifications(host: HostName): void {
  const override = { services: { registry: { volumes: ['../notify/pause.json:/etc/rollcall/pause.json:ro'] } } }
  hosts.type(
    host,
    `set -e; cd ${home(host)}
     install -d -m 700 -o 10001 notify
     echo ${webhook} | install -m 600 -o 10001 /dev/stdin notify/url
     echo '{ "notify": { "pause": "10s" } }' | install -m 600 -o 10001 /dev/stdin notify/pause.json
     echo '${JSON.stringify(override)}' >compose/site.yml
     printf 'NOTIFY_FORMAT=json\\nNOTIFY_FOLDER=%s\\nCOMPOSE_FILE=compose.yml:site.yml\\n' "$PWD/notify" >>compose/.env`,
  )
}

export function compose(host: HostName, words: string, environment = ''): Promise<string> {
  return network.type(host, `cd ${home(host)}/${project} && ${environment} docker compose ${words}`)
}

/** Starts services without their dependencies, and waits until they are healthy. */
export function deploy(host: HostName, words: string): Promise<string> {
  return compose(host, `up -d --no-deps --wait ${words}`)
}

/** The body of a response of host1's agent. */
export function get(path: string): string {
  const token = `X-Consul-Token: ${network.managementToken}`
  return hosts.type('host1', `curl -fsS --noproxy '*' -H '${token}' 'http://127.0.0.1:8500${path}'`)
}

/** The directory of one of Rollcall's volumes. */
export function volume(host: HostName, name: 'registry-data' | 'network-data'): string {
  return hosts.type(host, `docker volume inspect --format '{{.Mountpoint}}' rollcall_${name}`)
}
