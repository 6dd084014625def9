/** RabbitMQ names its data directory after the host name, and starts empty under another name. */
import assert from 'node:assert/strict'
import type { DeployCluster } from '../deploy/cluster.ts'
import { Project } from '../deploy/project.ts'
import { type HostName, until } from '../hosts.ts'
import { untilOwnership } from './worker.ts'

/** Debian's wrappers in /usr/sbin need a user that only the package's script creates. */
const dockerfile = `FROM rabbitmq-packages
ENV HOME=/var/lib/rabbitmq LANG=C.UTF-8 RABBITMQ_LOGS=-
RUN mkdir -p /etc/rabbitmq && echo '[rabbitmq_management].' >/etc/rabbitmq/enabled_plugins
CMD ["/usr/lib/rabbitmq/bin/rabbitmq-server"]
`

export function rabbitmqTests(cluster: DeployCluster): void {
  const { hosts } = cluster
  const project = new Project(cluster, 'broker')
  const admin = (words: string) => `docker exec broker-rabbitmq-1 rabbitmqadmin --format=raw_json ${words}`
  const published: string[] = []

  async function untilServing(host: HostName): Promise<void> {
    await until(`RabbitMQ answers on ${host}`, () => hosts.try(host, admin('list vhosts')).code === 0)
    assert.deepEqual(project.layout(), { rabbitmq: host })
  }

  function publish(host: HostName, payload: string): void {
    const output = hosts.type(
      host,
      admin(`publish routing_key=orders payload=${payload} properties='{"delivery_mode":2}'`),
    )
    assert.match(output, /Message published$/)
    published.push(payload)
  }

  /** Leaves the messages in the queue. */
  function messagesOn(host: HostName): string[] {
    const messages: { payload: string }[] = JSON.parse(hosts.type(host, admin('get queue=orders count=100')))
    return messages.map(({ payload }) => payload)
  }

  async function handOver(owner: HostName, standby: HostName): Promise<void> {
    await untilOwnership(cluster, 'broker/_data', { owner, standby, isArmed: true })
    publish(owner, `last-on-${owner}`)
    await cluster.type('docker rollcall failover --yes broker')
    await untilServing(standby)
  }

  before(async () => {
    const packages = ['rabbitmq-server', 'dash', 'coreutils', 'sed', 'grep']
    hosts.type(
      'host1',
      `docker import - rabbitmq-packages <${hosts.must(['test/docker/debian-image.sh', ...packages])}`,
    )
    project.write('Dockerfile', dockerfile)
    const rabbitmq = {
      build: '.',
      restart: 'always',
      volumes: ['data:/var/lib/rabbitmq'],
      labels: { 'rollcall.host': 'host2,host3' },
    }
    project.write('compose.yml', { 'x-rollcall': { failover: true }, services: { rabbitmq }, volumes: { data: {} } })
    await project.compose('up -d')
    await untilServing('host2')
    hosts.type('host2', admin('declare queue name=orders durable=true'))
    publish('host2', 'first')
  })

  it('keeps a durable queue with its messages through a handover', async () => {
    await handOver('host2', 'host3')
    assert.deepEqual(messagesOn('host3'), published)
  })

  it('keeps the container through an unchanged `up`', async () => {
    const before = project.containers()
    assert.doesNotMatch(await project.compose('up -d'), /Stored revision/)
    assert.deepEqual(project.containers(), before)
  })

  it('keeps the queue through a handover back', async () => {
    await handOver('host3', 'host2')
    assert.deepEqual(messagesOn('host2'), published)
    await project.compose('down --volumes')
  })
}
