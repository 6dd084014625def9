/** The recursor of the recorded agent: one address for every A query, and errors for names that begin with certain labels. */
import { createSocket } from 'node:dgram'
import { createServer, type Socket } from 'node:net'
import { decode, encode } from '../../src/formats/dns/codec.ts'
import { rcodes, record, types } from '../../src/formats/dns/message.ts'
import type { Address } from '../../src/model.ts'

export interface Recursor {
  stop(): Promise<void>
}

export async function recursor({ host, port }: Address): Promise<Recursor> {
  const udp = createSocket('udp4')
  udp.on('message', (packet, from) => {
    const reply = replyTo(packet)
    if (reply !== undefined) udp.send(reply, from.port, from.address)
  })
  const open = new Set<Socket>()
  const tcp = createServer((socket) => {
    open.add(socket)
    socket.on('error', () => {})
    // An agent sends each query in one piece.
    socket.on('data', (bytes: Buffer) => {
      const reply = replyTo(bytes.subarray(2))
      if (reply !== undefined)
        socket.write(Buffer.concat([Buffer.from([reply.length >> 8, reply.length & 255]), reply]))
    })
  })
  await new Promise<void>((listening) => udp.bind(port, host, listening))
  await new Promise<void>((listening) => tcp.listen(port, host, listening))
  return {
    stop: async () => {
      for (const socket of open) socket.destroy()
      await Promise.all([new Promise<void>((done) => udp.close(done)), new Promise((done) => tcp.close(done))])
    },
  }
}

function replyTo(packet: Uint8Array): Uint8Array | undefined {
  const query = decode(packet)
  const [question] = query?.questions ?? []
  const label = question?.name[0] ?? ''
  if (query === undefined || question === undefined || label === 'to') return undefined
  const trouble = { nx: rcodes.NXDOMAIN, sf: rcodes.SERVFAIL, rf: rcodes.REFUSED }[label]
  const isAddress = trouble === undefined && question.type === types.A
  return encode({
    ...query,
    response: true,
    recursionDesired: true,
    recursionAvailable: true,
    authenticData: false,
    rcode: trouble ?? rcodes.NOERROR,
    answers: isAddress ? [record(question.name, 77, { type: 'A', address: '203.0.113.7' })] : [],
    edns: undefined,
  })
}
