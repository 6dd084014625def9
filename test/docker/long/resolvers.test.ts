/**
 * Name resolution from containers and from their host, on each kind of network and with both libcs. The agent runs on the host and
 * finds docker0's address itself, or runs in a container whose port the engine publishes without its userland proxy.
 */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { dirname } from 'node:path'
import { addresses, Hosts, root, until } from '../hosts.ts'

const hosts = new Hosts('resolvers')
const type = (words: string) => hosts.type('host1', words)

describe('resolvers in containers', () => {
  before(async () => {
    hosts.configure('host2', { 'userland-proxy': false })
    // Here, for hosts reach no mirror.
    hosts.must(['scripts/base-image.sh', '--files'])
    hosts.up()
    type(`${root}/scripts/base-image.sh`)
    const program = hosts.must(['test/docker/musl.sh']).trim()
    type(`tar -C ${dirname(program)} -c lookup | docker import - musl-lookup`)
    const places = [`-bind=${addresses.host1}`, '-dns-bind=docker0', '-dns-port=53']
    const agent = ['run', 'host1', '--', 'registry/bin/registry', 'agent', '-dev', ...places]
    // It ends with its host.
    spawn('scripts/hosts.sh', agent, { cwd: root, env: { ...process.env, ROLLCALL_HOSTS: hosts.set }, stdio: 'ignore' })
    const web = JSON.stringify({ Name: 'web', Port: 80, Address: '192.0.2.80' })
    await until('web is registered', () => {
      return hosts.ask('host1', 'PUT', '/v1/agent/service/register', web).status === 200
    })
    await until('DNS knows it', () => hosts.dig('host1', 'web.service.consul').join() === '192.0.2.80')
    // As Compose does for a service of the same name: its short name wins there, and ours is still ours.
    type('docker network create own; docker network create project_default')
    type('docker run -d --network project_default --network-alias web node:26-bookworm-slim sleep 600')
  })
  after(() => {
    hosts.hosts('down')
  })

  const lookups = {
    glibc: (name: string) =>
      `node:26-bookworm-slim node -e 'require("dns").lookup("${name}", 4, (e, a) => console.log(e ? e.code : a))'`,
    musl: (name: string) => `musl-lookup /lookup ${name} || true`,
  }
  for (const network of ['bridge', 'own', 'project_default', 'host']) {
    for (const [libc, lookup] of Object.entries(lookups)) {
      it(`find our names on the network ${network}, by ${libc}`, () => {
        const resolve = (name: string) => type(`docker run --rm --network ${network} --dns 172.17.0.1 ${lookup(name)}`)
        assert.equal(resolve('web.service.consul'), '192.0.2.80')
        assert.match(resolve('nobody.service.consul'), /^(ENOTFOUND|Name does not resolve)$/)
      })
    }
  }

  it('find our names on the host, by systemd-resolved as scripts/host-dns.sh sets it up', () => {
    hosts.must(['test/docker/resolved.sh', 'fetch'])
    const resolve = (name: string) =>
      type(`${root}/test/docker/resolved.sh run 172.17.0.1 -- dig +noall +answer +comments @127.0.0.53 ${name}`)
    assert.match(resolve('web.service.consul'), /status: NOERROR.*\tA\t192\.0\.2\.80$/s)
    assert.match(resolve('nobody.service.consul'), /status: NXDOMAIN/)
  })

  it('find our names at a port that is published without the userland proxy', async () => {
    const there = (words: string) => hosts.type('host2', words)
    there(`${root}/scripts/base-image.sh`)
    there(
      `docker run -d -p 172.17.0.1:53:53/udp -v ${root}:/rollcall:ro node:26-bookworm-slim \
       /rollcall/registry/bin/registry agent -dev -node=inside -client=0.0.0.0 -dns-port=53`,
    )
    // From another network the port cannot be reached: without its proxy Docker keeps them apart.
    const lookup = `docker run --rm --dns 172.17.0.1 ${lookups.glibc('inside.node.consul')}`
    await until('the agent answers', () => hosts.try('host2', lookup).output === '127.0.0.1')
  })
})
