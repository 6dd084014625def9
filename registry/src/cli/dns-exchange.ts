/** Asks a DNS server as a resolver does: over UDP, and over TCP when the response does not fit. */
import { createSocket } from 'node:dgram'
import { connect } from 'node:net'
import type { DnsFacts } from '../agent/dns-facts.ts'
import { decode, encode } from '../formats/dns/codec.ts'
import { framed, takeMessage } from '../formats/dns/connection.ts'
import { type Message, ownQueryId, type Question, queryMessage } from '../formats/dns/message.ts'
import { addressText, parseAddress } from '../io/address.ts'
import { parseIp } from '../lib/ip.ts'
import type { Address, Millis } from '../model.ts'

const responseTimeout: Millis = 5_000

/**
 * Where the agent answers DNS.
 * @param http where it answers HTTP
 * @throws Error when the agent does not serve DNS, or the address is invalid
 */
export function dnsServerOf(given: string | undefined, { hosts, port }: DnsFacts, http: string | undefined): Address {
  if (given !== undefined) return parseAddress(given, port > 0 ? port : 53)
  if (port < 0) throw new Error('DNS is disabled on the agent (ports.dns is -1); use -dns-addr to query another server')
  const host = hosts.find((each) => parseIp(each) !== undefined)
  const wildcard = host === undefined || host === '0.0.0.0' || host === '::'
  // A wildcard address: use the host that HTTP was reached at.
  return {
    host: wildcard && http !== undefined ? new URL(http).hostname.replace(/^\[|\]$/g, '') : (host ?? '127.0.0.1'),
    port,
  }
}

/** Over UDP, and over TCP after a truncated response, like a resolver. */
export async function askDns(
  server: Address,
  question: Question,
  { tcp = false, timeout = responseTimeout }: { tcp?: boolean; timeout?: Millis } = {},
): Promise<{ message: Message; over: string }> {
  const asking = { recursionDesired: true, checkingDisabled: false, edns: undefined }
  const packet = encode(queryMessage({ ...asking, question }, ownQueryId))
  const first = tcp ? undefined : await exchange(server, packet, timeout, overUdp)
  if (first !== undefined && !first.truncated) return { message: first, over: 'UDP' }
  return {
    message: await exchange(server, packet, timeout, overTcp),
    over: first === undefined ? 'TCP' : 'UDP, then TCP',
  }
}

type Transport = (
  server: Address,
  packet: Uint8Array,
  take: (reply: Uint8Array) => void,
  fail: (error: Error) => void,
) => () => void

/** @throws Error after a timeout, or for a response that is not DNS */
function exchange(server: Address, packet: Uint8Array, timeout: Millis, carrier: Transport): Promise<Message> {
  return new Promise((resolve, reject) => {
    const settle = (act: () => void) => {
      clearTimeout(timer)
      close()
      act()
    }
    const where = addressText(server)
    const fail = (reason: string) => settle(() => reject(new Error(`${where}: ${reason}`)))
    const timer = setTimeout(
      () => fail(`no response after ${timeout / 1000} s; check that a DNS server is listening there, or set -dns-addr`),
      timeout,
    )
    const close = carrier(
      server,
      packet,
      (reply) => {
        const message = decode(reply)
        if (message === undefined) fail('the response is not a DNS message')
        else settle(() => resolve(message))
      },
      ({ message }) => fail(message),
    )
  })
}

const overUdp: Transport = ({ host, port }, packet, take, fail) => {
  const socket = createSocket(host.includes(':') ? 'udp6' : 'udp4')
  socket.on('error', fail)
  socket.on('message', take)
  // Only a connected socket gets an error for a closed port.
  socket.on('connect', () => socket.send(packet))
  socket.connect(port, host)
  return () => socket.close()
}

const overTcp: Transport = ({ host, port }, packet, take, fail) => {
  const socket = connect({ host, port }, () => socket.write(framed(packet)))
  let received: Buffer = Buffer.alloc(0)
  socket.on('error', fail)
  socket.on('close', () => fail(new Error('the connection was closed without a response')))
  socket.on('data', (bytes: Buffer) => {
    received = Buffer.concat([received, bytes])
    const message = takeMessage(received)
    if (message !== undefined) take(message)
  })
  return () => socket.removeAllListeners('close').destroy()
}
