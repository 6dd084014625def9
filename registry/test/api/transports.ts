/** The HTTP listener and its clients, plain and over TLS: every test has to pass with both. */
import { readFileSync } from 'node:fs'
import { connect, type NetConnectOpts, type Socket } from 'node:net'
import { join } from 'node:path'
import { connect as connectTls } from 'node:tls'
import type { Dispatcher } from '../../src/http/dispatcher.ts'
import { type HttpListener, type ServeOptions, serve } from '../../src/http/server/listener.ts'
import { credentialsOf } from '../../src/io/node-tls-credentials.ts'

export interface Transport {
  /** The suffix for the name of a group of tests. */
  name: string
  serve(dispatcher: Dispatcher, options: ServeOptions): Promise<HttpListener>
  connect(options: NetConnectOpts): Socket
}

const read = (name: string) => readFileSync(join(import.meta.dirname, '../certificates', name), 'utf8')
const identity = { authorities: '', certificate: read('server.pem'), key: read('server-key.pem') }
const settings = { minVersion: 'TLSv1.2', ciphers: '', verifyIncoming: false, handshakeTimeout: 90_000 } as const

export const transports: readonly Transport[] = [
  { name: '', serve, connect },
  {
    name: ' over TLS',
    serve: (dispatcher, options) => {
      const credentials = credentialsOf(settings, identity)
      return serve(dispatcher, { ...options, tls: () => credentials })
    },
    connect: (options) => connectTls({ socket: connect(options), ca: read('authority.pem'), servername: 'localhost' }),
  },
]
