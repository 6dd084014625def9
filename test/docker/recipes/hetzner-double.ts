/** Stands in for Hetzner Cloud's API in the namespace of the switch, and routes the floating IP to the assigned server. */
import { execFileSync } from 'node:child_process'
import { createServer } from 'node:http'
import { json } from 'node:stream/consumers'

const [endpoint = '', floatingIp = '', ...addresses] = process.argv.slice(2)
const servers = addresses.map((ip, id) => ({ id, name: `server${id}`, public_net: {}, private_net: [{ ip }] }))
const { hostname, port } = new URL(endpoint)
let server: number | null = null

createServer(async (request, response) => {
  if (request.method === 'POST') {
    server = ((await json(request)) as { server: number }).server
    execFileSync('ip', ['route', 'replace', floatingIp, 'via', `${addresses[server]}`])
  }
  response.end(
    JSON.stringify({ servers, floating_ips: [{ id: 1, ip: floatingIp, server }], action: { status: 'success' } }),
  )
}).listen(Number(port), hostname)
