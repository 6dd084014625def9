/**
 * Compose projects of one image whose ports and addresses Docker hands out anew at each start, and clients that ask for
 * their names and note which project answers. Used by a test and a long run.
 */
import { type HostName, type Hosts, until } from './hosts.ts'

const image = 'node:26-bookworm-slim'
const server = 'require("http").createServer((_, answer) => answer.end(process.env.PROJECT)).listen(8080)'

/** Arguments: pause in ms, `private` or `published`, projects. Prints each outcome that differs from the one before, and counts. */
const client = `
  const resolver = new (require("dns").promises.Resolver)({ timeout: 1000, tries: 1 })
  const [pause, place, ...projects] = process.argv.slice(1)
  if (place === "published") resolver.setServers(["172.17.0.1"])
  const page = (host, port) => new Promise((resolve, reject) => {
    const request = require("http").get({ host, port, agent: false, timeout: 1000 }, (answer) => answer.on("data", resolve).on("error", reject).on("end", () => resolve("")))
    request.on("timeout", () => request.destroy()).on("error", reject)
  })
  let count = 0
  for (const project of projects) for (const type of ["A", "SRV"]) {
    let last
    const name = project + "-web.service.consul"
    const find = async () => {
      const [{ name: target, port }] = await resolver.resolveSrv(name)
      const [address] = await resolver.resolve4(type === "A" ? name : target)
      return page(address, type === "A" && address.startsWith("10.210.") ? 8080 : port)
    }
    const ask = async () => {
      setTimeout(ask, Number(pause))
      const outcome = await find().then((who) => String(who) === project ? "right" : String(who) ? "wrong:" + who : "EMPTY", (error) => error.code)
      if (outcome !== last || outcome.startsWith("wrong")) console.log(new Date().toISOString(), project, type, outcome)
      last = outcome
      if (++count % 1000 === 0) console.log("asked 1000")
    }
    ask()
  }`

export class NeighbourProjects {
  readonly #hosts: Hosts
  readonly #projects: string[] = []
  readonly #clients: HostName[] = []

  constructor(hosts: Hosts) {
    this.#hosts = hosts
  }

  /** A project with the service `web`, at a port that Docker chooses, or at an address of the private network. */
  start(host: HostName, project: string, place: 'published' | 'private'): void {
    const network =
      place === 'private' ? { expose: ['8080'], networks: ['rollcall'] } : { ports: ['8080'], network_mode: 'bridge' }
    const web = {
      image,
      init: true,
      restart: 'always',
      command: ['node', '-e', server],
      environment: { PROJECT: project },
      ...network,
    }
    const file = { services: { web }, ...(place === 'private' && { networks: { rollcall: { external: true } } }) }
    this.#hosts.type(host, `docker compose -p ${project} -f - up -d <<'END'\n${JSON.stringify(file)}\nEND`)
    this.#projects.push(project)
  }

  /** A client that comes back with its host. @param pause between two questions for one name and type, in ms */
  startClient(host: HostName, place: 'published' | 'private', pause: number): void {
    const network = place === 'private' ? 'rollcall' : 'host'
    const words = `${pause} ${place} ${this.#projects.join(' ')}`
    this.#hosts.type(
      host,
      `docker run -d --init --restart always --name asker --network ${network} ${image} node -e '${client}' ${words}`,
    )
    this.#clients.push(host)
  }

  /** `HOST TIME PROJECT TYPE OUTCOME`, and `HOST asked 1000`. */
  lines(): string[] {
    return this.#clients.flatMap((host) =>
      this.#hosts
        .type(host, 'docker logs asker')
        .split('\n')
        .map((line) => `${host} ${line}`),
    )
  }

  /** Waits until the latest answer for each name, type and client, since its start, came from the right project. */
  async untilAllAnswer(when: string): Promise<void> {
    for (const host of this.#clients) {
      await until(`${when}: the client on ${host} reaches all projects`, () => {
        const log = this.#hosts.type(
          host,
          `docker logs --since "$(docker inspect --format '{{.State.StartedAt}}' asker)" asker`,
        )
        const latest = new Map(
          [...log.matchAll(/^\S+ (\S+ (?:A|SRV)) (\S+)$/gm)].map(([, question, outcome]) => [question, outcome]),
        )
        return [...latest.values()].filter((outcome) => outcome === 'right').length === 2 * this.#projects.length
      })
    }
  }
}
