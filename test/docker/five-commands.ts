/**
 * From three hosts that have Docker and ssh to a web site with HTTPS, with a real Traefik and Debian's pebble as the ACME server.
 * `scripts/soak.sh five-commands` runs it.
 *
 * No image can be pulled on these hosts, so host1 has ours and Traefik's beforehand, and the plugin copies the site's image to the others.
 */
import assert from 'node:assert/strict'
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { addresses, composeConfig, Hosts, root, skipAfterFailure, until } from './hosts.ts'
import { startSshServers } from './ssh-servers.ts'
import { importTraefik, Pebble } from './traefik.ts'

const hosts = new Hosts('five', 'newest')
const pebble = new Pebble(hosts)

const blog = `services:
  web:
    image: node:24-bookworm-slim
    entrypoint: [node, -e, "http.createServer((_, reply) => net.connect(5432, 'db').on('error', () => reply.end()).pipe(reply)).listen(8080)"]
    ports: ["8080"]
    deploy: { replicas: 3 }
    depends_on: [db]
    labels:
      - traefik.enable=true
      - traefik.http.routers.blog.rule=Host(\`blog.example.com\`)
  db:
    image: node:24-bookworm-slim
    entrypoint: [node, -e, "net.createServer((socket) => socket.end('from the database')).listen(5432)"]
    labels: { rollcall.host: host2 }
`

describe('three hosts with Docker and ssh', () => {
  skipAfterFailure()
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-five-'))
  let environment = ''
  const type = (command: string) => {
    const output = hosts.type('host1', `cd ${folder}; export ${environment}; ${command}`)
    console.log(`$ ${command}\n${output}`)
    return output
  }

  before(async () => {
    hosts.up()
    hosts.images(['host1'])
    for (const host of ['host2', 'host3'] as const) hosts.type(host, 'mount -t tmpfs none /opt')
    mkdirSync(join(folder, 'blog'))
    writeFileSync(`${folder}/blog/compose.yml`, blog)
    importTraefik(hosts, ['host1'])
    await pebble.start(addresses.host1)
    const ssh = startSshServers(hosts, `${folder}/ssh`)
    cpSync(composeConfig(), `${folder}/docker`, { recursive: true })
    environment = `DOCKER_CONFIG=${folder}/docker PATH=${ssh}:$PATH ${pebble.variables}`
  })
  after(() => {
    if (process.env.KEEP) return console.log(hosts.set, folder)
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  const curl = `curl -fsS --noproxy '*' --resolve blog.example.com:443:${addresses.host1} --resolve blog.example.com:80:${addresses.host1}`
  const shows = (scheme: string) =>
    until('the site', () => {
      const page = hosts.type('host3', `${curl} --cacert ${pebble.rootFile} ${scheme}://blog.example.com`)
      return page === 'from the database'
    })

  it('serve a Compose file, spread over all of them, with HTTPS after four commands', async () => {
    type(`git clone -q ${root} rollcall`)
    type('rollcall/scripts/join.sh --secure --network --with traefik --https you@example.com root@host2 root@host3')
    type('docker rollcall connect')
    type('docker rollcall compose -f blog/compose.yml up -d')
    await shows('https')
  })

  it('serve it without HTTPS, too, and leave.sh removes Traefik', async () => {
    type('rollcall/scripts/join.sh --https ""')
    await shows('http')
    type('docker rollcall compose -f blog/compose.yml down')
    type('rollcall/scripts/leave.sh --yes --purge')
    assert.equal(hosts.type('host1', 'docker ps -aq; docker volume ls -q'), '')
  })
})
