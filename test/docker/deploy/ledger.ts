/** A small project with data: `db` is a Redis that saves each row before it responds, and `web` is its client. */
import assert from 'node:assert/strict'
import { type HostName, names } from '../hosts.ts'
import { Project } from './project.ts'

export class Ledger extends Project {
  readonly #rows: string[] = []

  /** The variable VERSION changes both services. @param source the database's volume or path */
  define({ source = 'rows', replicas = 1, host = 'host1' as HostName } = {}): this {
    const common = { image: 'rollcall/redis', restart: 'unless-stopped', init: true, environment: ['VERSION'] }
    const db = {
      ...common,
      user: 'root',
      command: 'redis-server --protected-mode no --dir /data --appendonly yes --appendfsync always',
      volumes: [`${source}:/data`],
    }
    const web = {
      ...common,
      command: 'sleep 1d',
      healthcheck: { test: 'redis-cli -h db ping', interval: '2s', start_period: '60s' },
      volumes: ['./motd:/motd:ro'],
      deploy: { replicas },
      depends_on: { db: { condition: 'service_healthy' } },
    }
    this.write('compose.yml', { services: { db, web }, volumes: source === 'rows' ? { rows: {} } : {} }, host)
    this.write('motd', 'welcome', host)
    return this
  }

  /** Deploys the database on that host with one row, and then removes the label, so that only the data ties it to the host. */
  async startOn(host: HostName): Promise<void> {
    this.place({ db: host })
    await this.compose('up -d --wait')
    this.addRow()
    this.place({})
  }

  addRow(): void {
    this.#rows.push(`row${this.#rows.length}`)
    const [client] = this.#clients(names)
    assert.equal(client?.(`rpush rows ${this.#rows.at(-1)}`), `${this.#rows.length}`)
  }

  /** Asserts that each `web` on these hosts reads all rows and the mounted file. */
  assertRows(hosts: readonly HostName[] = names): void {
    for (const client of this.#clients(hosts))
      assert.deepEqual(client('lrange rows 0 -1 && cat /motd').match(/.+/g), [...this.#rows, 'welcome'])
  }

  #clients(hosts: readonly HostName[]): ((words: string) => string)[] {
    const containers = this.containers(hosts).filter(({ service }) => service === 'web')
    assert.notDeepEqual(containers, [])
    return containers.map(
      ({ host, id }) =>
        (words) =>
          this.cluster.hosts.type(host, `docker exec ${id} sh -c 'timeout 20 redis-cli -h db ${words}'`),
    )
  }
}
