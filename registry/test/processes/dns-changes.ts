/**
 * A service whose health spells a number, so that every answer about it says how old it is: ten instances are its binary
 * digits, and a Gray code needs one check to change for the next number.
 */
import { createSocket, type Socket } from 'node:dgram'
import { decode, encode } from '../../src/formats/dns/codec.ts'
import { queryMessage, types } from '../../src/formats/dns/message.ts'
import type { Host } from './cluster.ts'

const digits = 10
const numbers = 2 ** digits
const gray = (number: number) => number ^ (number >> 1)

function numberOf(addresses: readonly string[]): number {
  const code = addresses.reduce((all, address) => all | (1 << Number(address.split('.').at(-1))), 0)
  let number = 0
  for (let rest = code; rest > 0; rest >>= 1) number ^= rest
  return number
}

export class DnsChanges {
  /** The number of answers checked so far. */
  answers = 0
  /** Descriptions of the answers that were older than the state that HTTP had shown before the query. */
  readonly stale: string[] = []
  readonly #host: Host
  readonly #sockets: Socket[] = []
  /** The last change that was begun, and the last that HTTP has shown. */
  #begun = 0
  #shown = 0

  constructor(host: Host) {
    this.#host = host
  }

  /** All instances are there, and critical. */
  async register(): Promise<void> {
    for (let digit = 0; digit < digits; digit++) await this.#set(digit, false)
  }

  /** Changes the health of one instance, and reads it over HTTP. */
  async change(): Promise<void> {
    this.#begun++
    const [before, after] = [gray((this.#begun - 1) % numbers), gray(this.#begun % numbers)]
    await this.#set(Math.log2(before ^ after), after > before)
    const passing = await this.#host.json<{ Node: { Address: string } }[]>('/v1/health/service/changing?passing&stale')
    this.#shown = this.#latest(passing.map(({ Node }) => Node.Address))
  }

  /** Keeps `waiting` queries in flight at all times, until `close`. */
  ask(waiting: number): void {
    const name = ['changing', 'service', 'consul']
    const edns = { size: 4096, dnssec: false, options: [] }
    const question = { name, type: types.A, class: 1 }
    const asked = Buffer.from(
      encode(queryMessage({ question, recursionDesired: false, checkingDisabled: false, edns }, 0)),
    )
    const socket = createSocket('udp4')
    this.#sockets.push(socket)
    /** The state that HTTP had shown when each query was sent. */
    const floors = new Uint32Array(waiting)
    const send = (id: number) => {
      floors[id] = this.#shown
      const packet = Buffer.from(asked)
      packet.writeUInt16BE(id)
      socket.send(packet)
    }
    socket.on('message', (packet) => {
      const reply = decode(packet)
      if (reply === undefined) throw new Error(`expected an answer, received ${packet.toString('hex')}`)
      const found = this.#latest(reply.answers.flatMap(({ data }) => (data.type === 'A' ? [data.address] : [])))
      const floor = floors[reply.id] ?? 0
      this.answers++
      if (found < floor) this.stale.push(`change ${found} in an answer when HTTP had shown ${floor}`)
      send(reply.id)
    })
    socket.connect(8600, this.#host.address, () => {
      for (let id = 0; id < waiting; id++) send(id)
    })
  }

  close(): void {
    for (const socket of this.#sockets) socket.close()
  }

  /** The last change after which these were the passing ones. */
  #latest(addresses: readonly string[]): number {
    return this.#begun - ((this.#begun - numberOf(addresses) + numbers) % numbers)
  }

  async #set(digit: number, isPassing: boolean): Promise<void> {
    const registration = {
      Node: `digit${digit}`,
      Address: `10.9.0.${digit}`,
      Service: { Service: 'changing', Port: 80 },
      Check: { Name: 'digit', Status: isPassing ? 'passing' : 'critical', ServiceID: 'changing' },
    }
    await this.#host.http('PUT', '/v1/catalog/register', JSON.stringify(registration))
  }
}
