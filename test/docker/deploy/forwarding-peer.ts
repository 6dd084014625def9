/**
 * Runs in a container. `server VERSION` answers on a TCP and a UDP port with its version and the client's address.
 * `client NAME` resolves the name once, sends over new connections and one UDP socket, and prints a `Report` as a line of JSON.
 * It also keeps a connection open to each version, until that connection has outlived the arrival of the next version.
 */
import { createSocket } from 'node:dgram'
import { lookup } from 'node:dns/promises'
import { connect, createServer, type Socket } from 'node:net'
import { createInterface } from 'node:readline'

export interface Report {
  address: string
  /** The latest answer to each kind of request. */
  tcp: string
  udp: string
  /** The number of new connections that were answered. */
  answers: number
  /** The versions whose open connection still worked after new connections had reached another version. */
  outlived: string[]
  failures: string[]
}

const port = 7000
const [role, argument = ''] = process.argv.slice(2)
const ignore = () => {}
const onLine = (socket: Socket, listener: (line: string) => void) =>
  createInterface(socket.on('error', ignore)).on('error', ignore).on('line', listener)

function serve(version: string): void {
  createServer((socket) => onLine(socket, () => socket.write(`${version} ${socket.remoteAddress}\n`))).listen(
    port,
    '0.0.0.0',
  )
  const udp = createSocket('udp4')
  udp.on('message', (_, from) => udp.send(`${version} ${from.address}`, from.port, from.address, ignore)).bind(port)
}

function send(host: string): void {
  const report: Report = { address: host, tcp: '', udp: '', answers: 0, outlived: [], failures: [] }
  const versions = new Set<string>()
  const versionOf = (answer: string) => answer.split(' ')[0] as string

  function keepOpen(socket: Socket, version: string): void {
    let lateAnswers = 0
    versions.add(version)
    onLine(socket, () => {
      if (version !== [...versions].at(-1) && ++lateAnswers === 3) report.outlived.push(version)
      if (lateAnswers < 3) setTimeout(() => socket.write('\n'), 10)
      else socket.destroy()
    })
    socket.on(
      'close',
      () => lateAnswers < 3 && report.failures.push(`open connection to ${version}: ${socket.errored}`),
    )
    socket.write('\n')
  }

  function request(): void {
    const socket = connect({ host, port, noDelay: true }).on('error', ignore)
    const fail = () => report.failures.push(`new connection: ${socket.errored}`)
    socket.on('close', fail).write('\n')
    socket.once('data', (answer) => {
      socket.off('close', fail)
      report.tcp = `${answer}`.trim()
      report.answers++
      if (versions.has(versionOf(report.tcp))) socket.end()
      else keepOpen(socket, versionOf(report.tcp))
    })
  }

  const udp = createSocket('udp4').on('error', ignore)
  udp.on('message', (answer) => {
    report.udp = `${answer}`
  })
  udp.connect(port, host, () =>
    setInterval(() => {
      request()
      udp.send('?', ignore)
    }, 25),
  )
  setInterval(() => console.log(JSON.stringify(report)), 250)
}

if (role === 'server') serve(argument)
else send((await lookup(argument)).address)
