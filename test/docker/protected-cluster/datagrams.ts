/** UDP between the containers of a project: a sender on host1, and two receivers on host2. */
import assert from 'node:assert/strict'
import { type HostName, until } from '../hosts.ts'
import { hosts, network, networkStatus, untilListed } from './cluster.ts'

const receiver = `require("dgram").createSocket("udp4").on("message", (data) => console.log(data.length)).bind(8125, () => console.log("listening"))`
/** One socket, like a client of StatsD. Its first datagram fills an Ethernet frame. */
const sender = `const socket = require("dgram").createSocket("udp4").on("error", () => {})
  socket.connect(8125, "stats", () => { socket.send(Buffer.alloc(1472)); setInterval(() => socket.send("."), 50) })`

const node = (program: string) => ({ image: 'node:26-bookworm-slim', init: true, command: ['node', '-e', program] })
const file = JSON.stringify({ services: { sender: node(sender), stats: node(receiver), other: node(receiver) } })
const compose = (host: HostName, words: string) =>
  network.type(host, `docker compose -p store -f - ${words} <<'END'\n${file}\nEND`)

/** The output of a receiver since its last start. */
const received = (service: string) =>
  hosts.type('host2', `docker logs store-${service}-1`).split('listening').at(-1)?.trim().split('\n').filter(Boolean) ??
  []
const addressOf = (service: string) =>
  hosts.type(
    'host2',
    `docker inspect --format '{{.NetworkSettings.Networks.store_default.IPAddress}}' store-${service}-1`,
  )

export function datagramTests(): void {
  it('the first large datagram arrives', async () => {
    await compose('host2', 'up -d stats')
    await compose('host2', 'up -d other')
    await hosts.untilLogged('host2', 'store-stats-1', /^listening$/m)
    await untilListed('host1', 'store-stats-1')
    await compose('host1', 'up -d sender')
    await until('datagrams arrive', () => received('stats').length > 2)
    assert.deepEqual(
      received('stats').filter((size) => size !== '1'),
      ['1472'],
    )
  })

  it('datagrams follow their receiver when two containers swap addresses', async () => {
    const former = addressOf('stats')
    hosts.type('host2', 'docker stop store-stats-1 store-other-1')
    // Until the network process has handled the stop, the old translation still applies.
    await until('the stop is known', () => / store-stats-1 +stopped/.test(networkStatus('host2').output))
    hosts.type('host2', 'docker start store-other-1 store-stats-1')
    assert.equal(addressOf('other'), former)
    const starts = () => hosts.type('host2', 'docker logs store-stats-1').match(/listening/g)?.length
    await until('datagrams arrive again', () => starts() === 2 && received('stats').length > 20)
    assert.deepEqual(received('other'), [])
    await Promise.all((['host1', 'host2'] as const).map((host) => compose(host, 'down -t 0')))
  })
}
