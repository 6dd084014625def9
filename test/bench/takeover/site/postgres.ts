/** One connection to PostgreSQL, which logs in again after a failure. Speaks the simple query protocol, without a password. */
import { connect, type Socket } from 'node:net'

interface PendingQuery {
  hasFailed: boolean
  resolve(isCommitted: boolean): void
}

export class Connection {
  /** Undefined until the server has accepted the login. */
  #socket: Socket | undefined
  readonly #pendingQueries: PendingQuery[] = []

  constructor() {
    this.#logIn()
  }

  get isOpen(): boolean {
    return this.#socket !== undefined
  }

  /** @returns whether the server has confirmed the commit */
  async run(statements: string): Promise<boolean> {
    if (this.#socket === undefined) return false
    this.#socket.write(message('Q', `${statements}\0`))
    return new Promise((resolve) => this.#pendingQueries.push({ hasFailed: false, resolve }))
  }

  #logIn(): void {
    const socket = connect({ host: 'db', port: 5432, noDelay: true })
    let input = Buffer.alloc(0)
    socket.write(message('', '\0\x03\0\0user\0shop\0database\0postgres\0\0'))
    socket.on('data', (data: Buffer) => {
      input = Buffer.concat([input, data])
      while (input.length > 4 && input.length > input.readInt32BE(1)) {
        const type = input.toString('latin1', 0, 1)
        input = input.subarray(input.readInt32BE(1) + 1)
        // ErrorResponse and ReadyForQuery
        if (type === 'E' && this.#pendingQueries[0]) this.#pendingQueries[0].hasFailed = true
        if (type !== 'Z') continue
        this.#socket = socket
        const query = this.#pendingQueries.shift()
        query?.resolve(!query.hasFailed)
      }
    })
    socket.on('error', ({ message }) => console.error(message))
    socket.on('close', () => {
      this.#socket = undefined
      for (const { resolve } of this.#pendingQueries.splice(0)) resolve(false)
      setTimeout(() => this.#logIn(), 100)
    })
  }
}

function message(type: string, text: string): Buffer {
  const length = Buffer.alloc(4)
  length.writeInt32BE(text.length + 4)
  return Buffer.concat([Buffer.from(type), length, Buffer.from(text)])
}
