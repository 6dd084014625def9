/** Debian's nginx on host1, in front of an application with one instance on host2 and one on host3. */
import assert from 'node:assert/strict'
import { writeFileSync } from 'node:fs'
import { type HostName, until } from '../hosts.ts'
import { hosts, network, untilListed } from './cluster.ts'

const application = `require("http").createServer((_, reply) => reply.end(process.argv[1])).listen(8080, () => console.log("listening"))`
/** Prints the outcome of each request. Its timeout is half of the 60 s that nginx waits for a silent instance. */
const client = `for (;; await new Promise((next) => setTimeout(next, 20))) console.log(
  await fetch("http://front", { signal: AbortSignal.timeout(30000) }).then(async (reply) => reply.ok ? reply.text() : reply.status, String))`

const node = (...words: string[]) => ({ image: 'node:26-bookworm-slim', init: true, command: ['node', ...words] })
const configurationFile = network.script('host1', '../nginx.conf')
const besideProxy = ['default', 'proxy']

/** The two ways to reach the application. `proxy` is an external network that has the default route of nginx. */
const setUps = [
  { title: 'in a project', project: 'store', upstream: 'app', networks: { app: ['default'], front: besideProxy } },
  {
    title: 'in the network rollcall',
    project: 'kiosk',
    upstream: 'kiosk-app.service.consul',
    networks: { app: ['rollcall'], front: [...besideProxy, 'rollcall'] },
  },
]

export function reverseProxyTests(): void {
  before(
    () =>
      void hosts.type('host1', `docker import ${hosts.must(['test/docker/debian-image.sh', 'nginx']).trim()} nginx`),
  )

  for (const { title, project, upstream, networks } of setUps) {
    const compose = (host: HostName, words: string) => {
      const services = {
        app: { ...node('-e', application, host), expose: [8080], networks: networks.app },
        front: {
          ...{ image: 'nginx', command: ['nginx', '-c', '/nginx.conf'], networks: networks.front },
          volumes: [`${configurationFile}:/nginx.conf:ro`],
        },
        client: node('--input-type=module', '-e', client),
      }
      const file = JSON.stringify({ services, networks: { proxy: { external: true }, rollcall: { external: true } } })
      return network.type(host, `docker compose -p ${project} -f - ${words} <<'END'\n${file}\nEND`)
    }
    const outcomes = () => hosts.type('host1', `docker logs ${project}-client-1`).split('\n')

    it(`resolves its upstream ${title} with its first query`, async () => {
      writeFileSync(
        configurationFile,
        `daemon off; pid /nginx.pid; error_log stderr notice; events {} http { access_log off; upstream all { server ${upstream}:8080 max_fails=0; } server { location / { proxy_pass http://all; } } }`,
      )
      for (const host of ['host2', 'host3'] as const) {
        await compose(host, 'up -d app')
        await hosts.untilLogged(host, `${project}-app-1`, /^listening$/m)
      }
      if (project === 'store') await untilListed('host1', 'store-app-1', 2)
      else await until('both are in DNS', () => hosts.dig('host1', upstream).length === 2)
      for (let start = 0; start < 5; start++) {
        await compose('host1', 'down -t 0')
        await compose('host1', 'up -d front')
        const log = () => hosts.type('host1', `docker logs ${project}-front-1`)
        await until('nginx runs or has failed', () => /start worker process|\[emerg\]/.test(log()))
        assert.doesNotMatch(log(), /\[emerg\]/)
      }
    })

    it(`fails no request when one of two instances ${title} stops`, async () => {
      await compose('host1', 'up -d client')
      await until('both instances answer', () => outcomes().includes('host2') && outcomes().includes('host3'))
      await compose('host3', 'stop app')
      const count = outcomes().length
      const isRight = (outcome: string) => /^host[23]$/.test(outcome)
      await until('further requests', () => outcomes().length > count + 100 || !outcomes().every(isRight))
      assert.deepEqual(new Set(outcomes()), new Set(['host2', 'host3']))
      await Promise.all((['host1', 'host2', 'host3'] as const).map((host) => compose(host, 'down -t 0')))
    })
  }
}
