/** A web site behind a reverse proxy on host1, whose versions differ in an environment variable. */
import assert from 'node:assert/strict'
import { addresses, root, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'

/** Opens its port late, takes its time for each request, and drops all requests on SIGTERM. */
const server = `
const { VERSION } = process.env
console.log('starting ' + VERSION)
if (VERSION === 'crashing') throw new Error('the configuration is invalid')
const respond = ({ url }, response) => {
  if (VERSION === 'unhealthy') response.statusCode = 500
  if (url === '/slow') console.log('slow request')
  if (url === '/streamed') return response.write(VERSION, () => setTimeout(() => response.end('.'), 60))
  setTimeout(() => response.end(VERSION), url === '/slow' ? 8000 : Math.random() * 300)
}
if (VERSION === 'deaf') setInterval(() => {}, 1000)
else setTimeout(() => http.createServer(respond).listen(8000), 1000)`

/**
 * nginx resolves the name only when it starts, and must not hide a failure by trying another replica.
 * If a busy machine stalls the load for six seconds, the overdue requests exceed nginx's default of 512 connections. nginx then resets
 * connections, and says so only at the log level `warn`.
 */
const nginxConfiguration = (name: string) => `daemon off; pid /nginx.pid; error_log stderr warn;
worker_rlimit_nofile 4096; events { worker_connections 4096; }
http { access_log off; proxy_connect_timeout 20s; proxy_read_timeout 20s;
  server { listen 80; location / { proxy_pass http://${name}:8000; proxy_next_upstream off; }
    location /pooled/ { proxy_pass http://pool/; proxy_http_version 1.1; proxy_set_header Connection ''; } }
  upstream pool { server ${name}:8000; keepalive 32; } }`

export const healthcheck = {
  test: [
    'CMD',
    'bash',
    '-c',
    "exec 3<>/dev/tcp/127.0.0.1/8000; printf 'GET / HTTP/1.0\\r\\n\\r\\n' >&3; grep -q ' 200 ' <&3",
  ],
  ...{ interval: '1s', timeout: '10s', retries: 8 },
}

export const program = (source: string) => ({
  image: 'node:26-bookworm-slim',
  init: true,
  entrypoint: ['node', '-e', source],
})

export const webService = { ...program(server), restart: 'unless-stopped', environment: { VERSION: null } }

export class ProxiedSite extends Project {
  readonly url: string

  /** @param services must include `web` */
  constructor(cluster: DeployCluster, name: string, port: number, services: Record<string, Record<string, unknown>>) {
    super(cluster, name)
    this.url = `http://${addresses.host1}:${port}/`
    const nginx = {
      image: 'nginx',
      command: ['nginx', '-c', '/nginx.conf'],
      ports: [`${port}:80`],
      volumes: ['./nginx.conf:/nginx.conf:ro'],
      depends_on: ['web'],
    }
    this.write('compose.yml', { services: { nginx, ...services } })
    this.write('nginx.conf', nginxConfiguration(`${services.web?.container_name ?? 'web'}`))
  }

  static importNginx({ hosts }: DeployCluster): void {
    hosts.type(
      'host1',
      `docker import - nginx <${hosts.must(['test/docker/debian-image.sh', 'nginx', 'busybox']).trim()}`,
    )
  }

  up(version: string, options = ''): Promise<string> {
    return this.compose(`up -d ${options} 2>&1`, `VERSION=${version}`)
  }

  /** The body of the response. */
  get(path = ''): Promise<string> {
    return this.cluster.type(`curl -fsS --noproxy '*' --max-time 60 ${this.url}${path}`)
  }

  /** Deploys the first version, and waits until every replica serves. */
  async launch(version: string): Promise<void> {
    await this.up(version)
    await until('the site responds', async () => (await this.get('?[1-6]')) === version.repeat(6))
  }

  webContainers() {
    return this.containers().filter(({ service }) => service === 'web')
  }
}

/**
 * Runs `work` under load, and fails if a request has failed.
 * @returns for each URL, the bodies of the responses, in the order of their first appearance
 */
export async function withoutFailedRequests(
  cluster: DeployCluster,
  urls: readonly string[],
  work: () => Promise<unknown>,
): Promise<string[][]> {
  const loads = await Promise.all(
    urls.map((url) => cluster.background(`${process.execPath} ${root}/test/docker/deploy/load.ts ${url}`)),
  )
  const responses = (load: { output(): string }) => load.output().match(/(?<=^\S+Z ).*/gm) ?? []
  const untilMoreResponses = async () => {
    const targets = loads.map((load) => responses(load).length + 25)
    await until('more responses', () => loads.every((load, at) => responses(load).length > targets[at]!))
  }
  try {
    await untilMoreResponses()
    await work()
    await untilMoreResponses()
  } finally {
    await Promise.all(loads.map((load) => load.stop()))
  }
  return loads.map((load, at) => {
    const failures = load.output().match(/^\S+Z (?!200 ).*/gm) ?? []
    console.log(`      ${urls[at]}: ${failures.length} of ${responses(load).length} requests failed`)
    const nginxLog = () =>
      cluster.hosts.type('host1', 'docker ps -q --filter ancestor=nginx | xargs -rn1 docker logs --tail 10 2>&1')
    if (failures.length > 0) assert.fail([nginxLog(), ...failures].join('\n'))
    return [...new Set(responses(load).map((line) => line.slice('200 '.length)))]
  })
}
