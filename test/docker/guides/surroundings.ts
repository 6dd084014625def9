/** What stands in for the internet in the guides: the public images, Let's Encrypt, and the DNS record of the site. */
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { siteName } from '../host-loss/entry-cluster.ts'
import { addresses, until } from '../hosts.ts'
import type { LaptopCluster } from '../laptop-cluster.ts'
import { behindSwitch } from '../traefik.ts'

const nameServer = '10.0.77.1'
const management = '127.0.0.1:8056'

/** `scripts/hosts.sh down` ends the servers. @returns the shell commands that make the laptop use them */
export async function startSurroundings(cluster: LaptopCluster): Promise<string> {
  const { hosts, folder, pebble } = cluster
  cluster.buildRedis()
  hosts.type(
    'host1',
    `set -e; docker tag rollcall/redis redis; docker rmi rollcall/redis
    printf 'FROM node:26-bookworm-slim\\nENV VARIANT=trixie' | DOCKER_BUILDKIT=0 docker build -q -t node:26-trixie-slim -`,
  )
  await pebble.start(addresses.host1)
  const unused = ['-http01', '-https01', '-tlsalpn01', '-defaultIPv4', '-defaultIPv6'].flatMap((flag) => [flag, ''])
  const server = ['pebble-challtestsrv', '-dns01', `${nameServer}:53`, '-management', management, ...unused]
  spawn('ip', ['netns', 'exec', `${hosts.set}-switch`, ...server], { stdio: 'ignore' }).unref()
  await pointSiteTo(cluster, addresses.host1)
  writeFileSync(`${folder}/resolv.conf`, `nameserver ${nameServer}\n`)
  return `mount --bind ${folder}/resolv.conf /etc/resolv.conf; export ${pebble.variables} CURL_CA_BUNDLE=${pebble.rootFile}`
}

/** Changes the site's A record, for Pebble and for everyone else. */
export async function pointSiteTo({ hosts, pebble }: LaptopCluster, address: string): Promise<void> {
  const curl = ['curl', '-fsS', '--noproxy', '*', '-d', JSON.stringify({ host: siteName, addresses: [address] })]
  await until('the name server responds', () => behindSwitch(hosts, ...curl, `http://${management}/clear-a`).code === 0)
  assert.equal(behindSwitch(hosts, ...curl, `http://${management}/add-a`).code, 0)
  pebble.setRecord(siteName, address)
}
