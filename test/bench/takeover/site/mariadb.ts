/** One connection to MariaDB, which logs in again after a failure. Speaks the text protocol, without a password, for statements without rows. */
import { connect, type Socket } from 'node:net'

/** CLIENT_CONNECT_WITH_DB, CLIENT_PROTOCOL_41 and CLIENT_SECURE_CONNECTION */
const capabilities = 0x8208

export class Connection {
  /** Undefined until the server has accepted the login. */
  #socket: Socket | undefined
  readonly #pendingQueries: ((isCommitted: boolean) => void)[] = []

  constructor() {
    this.#logIn()
  }

  get isOpen(): boolean {
    return this.#socket !== undefined
  }

  /** @returns whether the server has confirmed the commit */
  async run(statements: string): Promise<boolean> {
    if (this.#socket === undefined) return false
    // The compound statement has one reply.
    this.#socket.write(packet(0, Buffer.from(`\x03BEGIN NOT ATOMIC START TRANSACTION; ${statements}; COMMIT; END`)))
    return new Promise((resolve) => this.#pendingQueries.push(resolve))
  }

  #logIn(): void {
    const socket = connect({ host: 'db', port: 3306, noDelay: true })
    let input = Buffer.alloc(0)
    let isGreeted = false
    socket.on('data', (data: Buffer) => {
      input = Buffer.concat([input, data])
      while (input.length > 4 && input.length >= input.readUIntLE(0, 3) + 4) {
        const isOk = input[4] === 0
        input = input.subarray(input.readUIntLE(0, 3) + 4)
        if (!isGreeted) socket.write(login())
        else if (this.#socket) this.#pendingQueries.shift()?.(isOk)
        else if (isOk) this.#socket = socket
        isGreeted = true
      }
    })
    socket.on('error', ({ message }) => console.error(message))
    socket.on('close', () => {
      this.#socket = undefined
      for (const resolve of this.#pendingQueries.splice(0)) resolve(false)
      setTimeout(() => this.#logIn(), 100)
    })
  }
}

function login(): Buffer {
  const settings = Buffer.alloc(32)
  settings.writeUInt32LE(capabilities)
  return packet(1, Buffer.concat([settings, Buffer.from('root\0\0shop\0')]))
}

function packet(sequence: number, payload: Buffer): Buffer {
  const header = Buffer.from([0, 0, 0, sequence])
  header.writeUIntLE(payload.length, 0, 3)
  return Buffer.concat([header, payload])
}
