/**
 * Serves `mirror.example`, a Debian mirror and its name, behind the switch of scripts/hosts.sh. This machine's apt downloads each
 * file on demand, so the hosts still have no route out of their network.
 *
 *   node test/docker/debian-mirror.ts ADDRESS FOLDER MIRROR NAMESPACE     in the switch; prints a line when it serves
 *
 * FOLDER keeps the files. NAMESPACE is the path of the network namespace in which apt reaches MIRROR.
 */
import { execFileSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { createReadStream, existsSync, statSync } from 'node:fs'
import { createServer } from 'node:http'
import { isIPv6 } from 'node:net'
import { join } from 'node:path'
import { type Answer, decode, encode } from 'dns-packet'

const [address = '', folder = '', mirror = '', namespace = ''] = process.argv.slice(2)

function download(path: string, file: string): boolean {
  const helper = ['/usr/lib/apt/apt-helper', '-qq', '-o', 'APT::Sandbox::User=root', '-o', 'Acquire::Retries=3']
  try {
    execFileSync('nsenter', [`--net=${namespace}`, ...helper, 'download-file', `${mirror}${path}`, file])
    return true
  } catch {
    return false
  }
}

const resolver = createSocket(isIPv6(address) ? 'udp6' : 'udp4', (bytes, from) => {
  const { id, questions = [] } = decode(bytes)
  const type = isIPv6(address) ? 'AAAA' : 'A'
  const known = questions.filter(({ name }) => name === 'mirror.example')
  const answers = known.filter((each) => each.type === type).map(({ name }): Answer => ({ name, type, data: address }))
  const flags = known.length > 0 ? 0x180 : 0x183
  resolver.send(encode({ type: 'response', id, flags, questions, answers }), from.port, from.address)
})

const server = createServer(({ url = '' }, response) => {
  const [, path] = /^\/debian\/((?:dists|pool)(?:\/\w[\w.+~-]*)+)$/.exec(decodeURIComponent(url)) ?? []
  const file = join(folder, `${path?.replaceAll('/', '_')}`)
  if (path === undefined || !(existsSync(file) || download(path, file))) response.writeHead(404).end()
  else createReadStream(file).pipe(response.writeHead(200, { 'Content-Length': statSync(file).size }))
})

resolver.bind(53, address, () => server.listen(80, address, () => console.log('serves')))
