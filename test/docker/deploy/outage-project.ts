/** A project with a container of each kind on host2, and a client on host1 that has a silent connection to each container. */
import { type HostName, until } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'
import { Project } from './project.ts'
import { program } from './proxied-site.ts'

const server = program(`net.createServer((socket) => {
  socket.on('error', () => {}).write(os.hostname())
  socket.pipe(socket)
}).listen(7000)`)

/** Like a pool, reconnects to `db` by its name. Sends nothing until it gets SIGHUP. */
const client = program(`const sockets = new Set()
function connect(service, host) {
  const socket = net.connect(7000, host).on('error', () => {})
  socket.once('data', (name) => {
    sockets.add(socket)
    console.log('opened ' + name)
    socket.on('data', () => console.log('echo ' + name)).on('close', () => console.log('closed ' + name))
  })
  socket.on('close', () => (!sockets.delete(socket) || service === 'db') && setTimeout(connect, 500, service, host))
}
process.on('SIGHUP', () => sockets.forEach((socket) => socket.write('?')))
connect('db', 'db')
for (const service of ['near', 'far', 'cache', 'named'])
  dns.lookup(service, { all: true }, (_, found) => found.forEach(({ address }) => connect(service, address)))`)

type Service = 'near' | 'far' | 'cache' | 'named' | 'db'

export class OutageProject extends Project {
  /** The containers on host2, by service. */
  #victims = new Map<string, { name: string; address: string }>()

  constructor(cluster: DeployCluster) {
    super(cluster, 'outage')
  }

  async launch(): Promise<void> {
    const on = (hosts: string, labels = {}) => ({
      ...{ ...server, restart: 'unless-stopped', stop_signal: 'SIGKILL', deploy: { mode: 'global' } },
      labels: { 'rollcall.host': hosts, ...labels },
    })
    const services = {
      near: on('host1,host2'),
      far: on('host2,host3'),
      cache: { ...on('host2,host3'), volumes: ['/data'] },
      named: on('host2,host3', { 'rollcall.interchangeable': 'false' }),
      db: { ...on('host2'), deploy: {}, volumes: ['data:/data'] },
    }
    const depends_on = Object.keys(services)
    this.write('compose.yml', {
      services: { ...services, client: { ...client, depends_on, labels: { 'rollcall.host': 'host1' } } },
      volumes: { data: {} },
    })
    await this.compose('up -d')
    for (const { service, id } of this.containers(['host2'])) {
      const format = '{{.NetworkSettings.Networks.outage_default.IPAddress}}'
      const address = this.cluster.hosts.type('host2', `docker inspect -f '${format}' ${id}`)
      this.#victims.set(service, { name: id.slice(0, 12), address })
    }
    await until('the client has nine connections', () => this.logged('opened').length === 9)
  }

  /** The host name of the service's container on that host. */
  nameOn(host: HostName, service: Service): string | undefined {
    return this.containers([host])
      .find((each) => each.service === service)
      ?.id.slice(0, 12)
  }

  /** The containers in the client's log lines of that kind. A container of host2 appears as its service. */
  logged(kind: 'opened' | 'closed' | 'echo'): string[] {
    const lines = this.cluster.hosts
      .type('host1', 'docker logs outage-client-1')
      .matchAll(new RegExp(`^${kind} (\\w+)`, 'gm'))
    return [...lines]
      .map(([, name = '']) => [...this.#victims].find(([, each]) => each.name === name)?.[0] ?? name)
      .sort()
  }

  /** Connects from a container on host1 to the address of host2's container. @returns the host name that answers, `refused` or `hangs` */
  reach(service: Service, from = 'client'): string {
    const container = `$(docker ps -q --filter label=com.docker.compose.service=${from})`
    const connect = `timeout 2 bash -c 'read -rN 12 name </dev/tcp/${this.#victims.get(service)?.address}/7000 && echo $name'`
    const { code, output } = this.cluster.hosts.try('host1', `docker exec ${container} ${connect}`)
    return code === 0 ? output : /refused/.test(output) ? 'refused' : 'hangs'
  }

  /** Waits until host2's interchangeable replicas are redirected, and its other containers are refused. */
  async untilDetoured(): Promise<void> {
    const expected = `${[this.nameOn('host1', 'near'), this.nameOn('host3', 'far'), ...Array(4).fill('refused')]}`
    await until('new connections are redirected or refused', () => {
      const reached = [
        ...(['near', 'far', 'cache', 'named', 'db'] as const).map((each) => this.reach(each)),
        this.reach('near', 'near'),
      ]
      if (`${reached}` !== expected) throw new Error(`expected ${expected}, reached ${reached}`)
      return true
    })
  }
}
