/**
 * From three hosts that have Docker and ssh to a web site with HTTPS, with a real Traefik and Debian's pebble as the ACME server.
 * Traefik is in neither Debian nor npm, so this is no part of scripts/test.sh: `scripts/soak.sh five-commands PROGRAM` runs it.
 *
 * No image can be pulled on these hosts, so host1 has ours and Traefik's beforehand, and the plugin copies the site's image to the others.
 */
import assert from 'node:assert/strict'
import { copyFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { addresses, composeConfig, Hosts, root, skipAfterFailure, until } from './hosts.ts'
import { startSshServers } from './ssh-servers.ts'

const hosts = new Hosts('five', 'newest')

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

  before(() => {
    const traefik = process.env.TRAEFIK_PROGRAM || assert.fail('expected the program traefik in TRAEFIK_PROGRAM')
    hosts.must(['bash', '-c', 'source scripts/tools/debian.sh && debian_need yes pebble:pebble openssl:openssl'])
    hosts.up()
    hosts.images(['host1'])
    for (const host of ['host2', 'host3'] as const) hosts.type(host, 'mount -t tmpfs none /opt')
    for (const each of ['image', 'blog']) mkdirSync(join(folder, each))
    copyFileSync(traefik, `${folder}/image/traefik`)
    writeFileSync(`${folder}/image/Dockerfile`, 'FROM node:24-bookworm-slim\nCOPY traefik /\nENTRYPOINT ["/traefik"]\n')
    writeFileSync(`${folder}/blog/compose.yml`, blog)
    hosts.type('host1', `docker build -q -t traefik:v3 ${folder}/image`)

    // The ACME server runs on host2, and its name server sends each name to host1.
    const pebble = { listenAddress: `${addresses.host2}:14000`, managementListenAddress: `${addresses.host2}:15000` }
    const more = { certificate: 'acme.pem', privateKey: 'acme.key', httpPort: 80, tlsPort: 443 }
    writeFileSync(`${folder}/pebble.json`, JSON.stringify({ pebble: { ...pebble, ...more } }))
    hosts.type(
      'host2',
      `cd ${folder}
       openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=acme -addext subjectAltName=IP:${addresses.host2} -keyout acme.key -out acme.pem
       setsid -f pebble-challtestsrv -dns01 127.0.0.1:8053 -management 127.0.0.1:8055 -http01 '' -https01 '' -tlsalpn01 '' \\
         -defaultIPv4 ${addresses.host1} -defaultIPv6 '' >names.log 2>&1
       PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 setsid -f pebble -config pebble.json -dnsserver 127.0.0.1:8053 >pebble.log 2>&1`,
    )
    const ssh = startSshServers(hosts, `${folder}/ssh`)
    cpSync(composeConfig(), `${folder}/docker`, { recursive: true })
    environment = `DOCKER_CONFIG=${folder}/docker PATH=${ssh}:$PATH ACME_SERVER=https://${pebble.listenAddress}/dir ACME_CA_FILE=${folder}/acme.pem`
  })
  after(() => {
    if (process.env.KEEP) return console.log(hosts.set, folder)
    hosts.hosts('down')
    rmSync(folder, { recursive: true, force: true })
  })

  const curl = `curl -fsS --noproxy '*' --resolve blog.example.com:443:${addresses.host1} --resolve blog.example.com:80:${addresses.host1}`
  const shows = (scheme: string) =>
    until('the site', () => {
      const page = hosts.type('host3', `${curl} --cacert ${folder}/root.pem ${scheme}://blog.example.com`)
      return page === 'from the database'
    })

  it('serve a Compose file, spread over all of them, with HTTPS after four commands', async () => {
    type(`git clone -q ${root} rollcall`)
    type('rollcall/scripts/join.sh --secure --network --with traefik --https you@example.com root@host2 root@host3')
    type('docker rollcall connect')
    type('docker rollcall compose -f blog/compose.yml up -d')
    hosts.type('host3', `cd ${folder}; ${curl} --cacert acme.pem -o root.pem https://${addresses.host2}:15000/roots/0`)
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
