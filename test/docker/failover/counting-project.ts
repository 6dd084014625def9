/** Services with failover that send ten numbered reports a second to a logger on host1. A closed fence leaves a gap in the numbers. */
import assert from 'node:assert/strict'
import { Project } from '../deploy/project.ts'
import { program } from '../deploy/proxied-site.ts'
import { until } from '../hosts.ts'
import { ownershipOf, untilOwnership } from './worker.ts'

const counter = `
let count = 0
const socket = dgram.createSocket('udp4').on('error', () => {})
const report = (address) => socket.send([process.env.NAME, os.hostname(), ++count].join(' '), 9, address)
const start = () => dns.lookup('logger', (error, address) => error ? setTimeout(start, 100) : setInterval(report, 100, address))
const write = () => fs.writeFile('/data/' + (count % 50), Buffer.alloc(100000), () => setTimeout(write, 100))
start()
write()`
const logger = `dgram.createSocket({ type: 'udp4', recvBufferSize: 200000 }, (text) => console.log(String(text))).bind(9)`

const settings = {
  plain: { labels: { 'rollcall.failover': 'true' } },
  exclusive: { labels: { 'rollcall.failover': 'exclusive' } },
  db: {
    labels: { 'rollcall.failover': 'exclusive', 'rollcall.backup': '1m', 'rollcall.max-data-loss': '15m' },
    volumes: ['data:/data'],
  },
}
type Service = keyof typeof settings

export class CountingProject extends Project {
  #services: Service[] = []

  /** The services may run on host2 and host3. */
  async up(...services: Service[]): Promise<void> {
    this.#services = services
    const define = (name: Service) => ({
      ...program(counter),
      ...settings[name],
      restart: 'unless-stopped',
      environment: { NAME: name },
      labels: { ...settings[name].labels, 'rollcall.host': 'host2,host3' },
    })
    this.write('compose.yml', {
      services: {
        ...Object.fromEntries(services.map((name) => [name, define(name)])),
        logger: { ...program(logger), labels: { 'rollcall.host': 'host1' } },
      },
      volumes: { data: {} },
    })
    await this.compose('up -d')
  }

  async backUpAndArm(): Promise<void> {
    await this.cluster.type(`docker rollcall backup now ${this.name}`)
    for (const service of this.#services)
      await untilOwnership(this.cluster, `${this.name}/${service}`, { isArmed: true, reason: '' })
  }

  /** Asserts that the work loses no report, and that no standby takes over or is even disarmed. */
  async assertUndisturbed(work: () => Promise<unknown>): Promise<void> {
    const ownerships = () => this.#services.map((each) => ownershipOf(this.cluster, `${this.name}/${each}`))
    await this.untilReports(1)
    const [before, starts] = [ownerships(), this.#services.map((each) => this.#reports(each).length - 1)]
    await work()
    await this.untilReports(20)
    const gaps = this.#services.flatMap((service, index) =>
      this.#reports(service)
        .slice(starts[index])
        .flatMap(({ container, count }, at, all) => {
          const last = all[at - 1]
          const follows = last === undefined || (container === last.container && count === last.count + 1)
          return follows ? [] : `${service}: report ${count} of ${container} follows ${last.count} of ${last.container}`
        }),
    )
    assert.deepEqual(gaps.slice(0, 10), [])
    assert.deepEqual(ownerships(), before)
  }

  /** Waits until each service has sent that many further reports, which also measures time. */
  async untilReports(count: number): Promise<void> {
    const counts = () => this.#services.map((each) => this.#reports(each).length)
    const before = counts()
    await until(`each service has sent ${count} reports`, () => counts().every((now, at) => now >= before[at]! + count))
  }

  #reports(service: Service): { container: string; count: number }[] {
    const log = this.cluster.hosts.type('host1', `docker logs ${this.name}-logger-1`)
    return [...log.matchAll(new RegExp(`^${service} (\\w+) (\\d+)$`, 'gm'))].map(([, container = '', count]) => ({
      container,
      count: Number(count),
    }))
  }
}
