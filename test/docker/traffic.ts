/**
 * Containers that run traffic-peer.ts and talk to each other in both directions: one on each host in the network `rollcall`, and the
 * Compose project `shop`, whose `app` shares one network with `web` and another network with `db`.
 */
import { type HostName, names, root, until } from './hosts.ts'
import type { PrivateHosts } from './private-hosts.ts'
import type { PeerReport, Report } from './traffic-peer.ts'

const services = {
  host1: { name: 'web', networks: ['front'], peers: ['app'] },
  host2: { name: 'app', networks: ['back', 'front'], peers: ['web', 'db'] },
  host3: { name: 'db', networks: ['back'], peers: ['app'] },
}
const image = 'node:26-bookworm-slim'
const volume = `${root}/test/docker/traffic-peer.ts:/peer.mts:ro`
const peerName = (host: HostName) => `peer-${host}.service.consul`
const containersOf = (host: HostName) => [`peer-${host}`, `shop-${services[host].name}-1`]

/** What one container reports of one peer. `title` is like `shop-web-1 > app`. */
export type Path = PeerReport & { title: string; reportedAt: number }

export class Traffic {
  readonly #network: PrivateHosts

  constructor(network: PrivateHosts) {
    this.#network = network
  }

  async start(): Promise<void> {
    const service = ({ name, networks, peers }: (typeof services)[HostName]) => [
      name,
      {
        image,
        init: true,
        restart: 'always',
        volumes: [volume],
        networks,
        command: ['node', '/peer.mts', name, ...peers],
      },
    ]
    const file = {
      services: Object.fromEntries(Object.values(services).map(service)),
      networks: { back: {}, front: {} },
    }
    await this.#onEachHost((host) => {
      const options = `--init --restart always --network rollcall --expose 7000 -e SERVICE_NAME=peer-${host} -v ${volume}`
      const args = [host, ...names.filter((other) => other !== host)].map(peerName).join(' ')
      return `docker run -d --name peer-${host} ${options} ${image} node /peer.mts ${args} &&
        docker compose -p shop -f - up -d ${services[host].name} <<'END'\n${JSON.stringify(file)}\nEND`
    })
  }

  /** The start time and Docker's addresses of each container. */
  containers(): Promise<string[]> {
    const format = '{{.Name}} {{.State.StartedAt}}{{range .NetworkSettings.Networks}} {{.IPAddress}}{{end}}'
    return this.#onEachHost((host) => `docker inspect --format '${format}' ${containersOf(host).join(' ')}`)
  }

  /** Waits until every container has sent for several more rounds, with or without success. */
  async untilSent(): Promise<void> {
    for (let round = 0; round < 3; round++) {
      const now = Date.now()
      await until('the containers send', async () => (await this.#paths()).every(({ reportedAt }) => reportedAt > now))
    }
  }

  /**
   * Waits for answers to requests that are sent from now on.
   * @param except matches what need not work, in texts like `shop-web-1 > app: udp`
   */
  untilAnswered(except?: RegExp): Promise<Path[]> {
    const now = Date.now()
    return until('all traffic is answered', async () => {
      const paths = await this.#paths()
      const silent = paths
        .flatMap(({ title, answered }) =>
          Object.entries(answered).flatMap(([kind, sentAt]) => (sentAt > now ? [] : [`${title}: ${kind}`])),
        )
        .filter((each) => !except?.test(each))
      if (silent.length > 0) throw new Error(`no answer for\n${silent.join('\n')}`)
      return paths
    })
  }

  async #paths(): Promise<Path[]> {
    const lines = await this.#onEachHost(
      (host) => `for each in ${containersOf(host).join(' ')}; do echo $each $(docker logs --tail 1 $each); done`,
    )
    return lines.flatMap((line) => {
      const { at, peers }: Report = JSON.parse(line.slice(line.indexOf(' ')))
      const [container] = line.split(' ')
      return Object.entries(peers).map(([peer, report]) => ({
        title: `${container} > ${peer}`,
        reportedAt: at,
        ...report,
      }))
    })
  }

  /** @returns the lines that the command printed on all hosts */
  async #onEachHost(command: (host: HostName) => string): Promise<string[]> {
    const outputs = await Promise.all(names.map((host) => this.#network.type(host, command(host))))
    return outputs.flatMap((output) => output.split('\n'))
  }
}
