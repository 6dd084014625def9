/** Sends queries as `dig` does, each from its own socket, and returns the replies in the form of `dig`'s output. */
import { createSocket } from 'node:dgram'
import { connect } from 'node:net'
import { decode, encode } from '../../src/formats/dns/codec.ts'
import { type Message, type ResourceRecord, rcodes, type Transport } from '../../src/formats/dns/message.ts'
import type { Address } from '../../src/model.ts'
import { digQuery, recordText } from '../api/dig.ts'

export interface DnsAnswer {
  status: string
  flags: string[]
  answer: string[]
  authority: string[]
  additional: string[]
  size: number
  edns: string | undefined
  subnet: string | undefined
}

/** Much longer than a server waits for a leader or a recursor. */
const within = 30_000

/**
 * @param over undefined: as `dig` does, with a retry over TCP when the reply is truncated
 * @throws Error when there is no reply
 */
export async function queryDns(server: Address, dig: string, over?: Transport): Promise<DnsAnswer> {
  const { query, transport, ignoreTruncation } = digQuery(dig)
  const ask = async (over: Transport) => {
    const packet = await exchange(server, encode(query), over)
    const message = decode(packet)
    if (message?.id !== query.id) throw new Error(`no answer to this question: ${Buffer.from(packet).toString('hex')}`)
    return { message, size: packet.length }
  }
  const first = await ask(over ?? transport)
  const whole = first.message.truncated && !ignoreTruncation ? await ask('tcp') : first
  return digOutput(whole.message, whole.size)
}

function exchange({ host, port }: Address, packet: Uint8Array, transport: Transport): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    const close = { socket: () => {} }
    const done = (settle: () => void) => {
      clearTimeout(timer)
      close.socket()
      settle()
    }
    const failed = (error: Error) => done(() => reject(error))
    const timer = setTimeout(() => failed(new Error(`no answer over ${transport} in ${within} ms`)), within)
    if (transport === 'udp') {
      const socket = createSocket('udp4')
      close.socket = () => socket.close()
      socket.on('error', failed)
      socket.on('message', (reply) => done(() => resolve(reply)))
      socket.connect(port, host, () => socket.send(packet))
      return
    }
    const socket = connect({ host, port })
    close.socket = () => socket.destroy()
    let received = Buffer.alloc(0)
    socket.on('error', failed)
    socket.on('end', () => failed(new Error('the connection ended without an answer')))
    socket.on('data', (bytes: Buffer) => {
      received = Buffer.concat([received, bytes])
      if (received.length < 2 || received.length < 2 + received.readUInt16BE(0)) return
      done(() => resolve(received.subarray(2, 2 + received.readUInt16BE(0))))
    })
    socket.write(Buffer.concat([Buffer.from([packet.length >> 8, packet.length & 255]), packet]))
  })
}

function digOutput(message: Message, size: number): DnsAnswer {
  const flags = [
    ['qr', message.response],
    ['aa', message.authoritative],
    ['tc', message.truncated],
    ['rd', message.recursionDesired],
    ['ra', message.recursionAvailable],
    ['ad', message.authenticData],
  ] as const
  const lines = (records: readonly ResourceRecord[]) => records.map(recordText)
  const subnet = message.edns?.options.find(({ code }) => code === 8)?.octets
  const numbers = subnet && [...subnet].map((octet) => octet.charCodeAt(0))
  return {
    status: Object.entries(rcodes).find(([, rcode]) => rcode === message.rcode)?.[0] ?? String(message.rcode),
    flags: flags.filter(([, set]) => set).map(([name]) => name),
    answer: lines(message.answers),
    authority: lines(message.authority),
    additional: lines(message.additional),
    size,
    edns: message.edns && `version: ${message.edns.version}, flags:; udp: ${message.edns.size}`,
    subnet: numbers && `${numbers.slice(4).join('.')}.0/${numbers[2]}/${numbers[3]}`,
  }
}
