/**
 * A program that stands for a cloud provider: Hetzner's floating IPs, and the DNS provider `httpreq` of Traefik, which sets records in
 * Pebble's name server. Runs behind the switch. Arguments: the secret, the floating IP, and the address of the only server.
 */
import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'

const [secret, ip, address] = process.argv.slice(2)
const floating = { id: 1, ip, server: null }
const servers = [{ id: 7, name: 'rented', public_net: { ipv4: { ip: address } }, private_net: [] }]

createServer(async (request, response) => {
  const body = JSON.parse((await text(request)) || '{}')
  if (![`Bearer ${secret}`, `Basic ${btoa(`user:${secret}`)}`].includes(request.headers.authorization ?? ''))
    return response.writeHead(401).end('{}')
  if (request.url === '/floating_ips/1/actions/assign') floating.server = body.server
  if (request.url === '/present')
    await fetch('http://127.0.0.1:8055/set-txt', {
      method: 'POST',
      body: JSON.stringify({ host: body.fqdn, value: body.value }),
    })
  return response.end(JSON.stringify({ floating_ips: [floating], servers, action: { status: 'success' } }))
}).listen(8056, '10.0.77.1')
