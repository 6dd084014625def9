/**
 * Compose projects in the shapes that people publish, each a web application with its database and its cache, split over
 * three hosts. Every container names itself, and the web applications note which one answers. Used by a test and a long run.
 */
import { type HostName, names, until } from './hosts.ts'
import type { PrivateHosts } from './private-hosts.ts'

const program = `
  const net = require("net"), [self, ...wanted] = process.argv.slice(1)
  net.createServer((socket) => socket.on("error", () => {}).end(self)).listen(5432)
  const udp = require("dgram").createSocket("udp4")
  udp.on("message", (_, from) => udp.send(self, from.port, from.address)).bind(5432)
  const who = (host) => new Promise((resolve) => {
    const socket = net.connect({ host, port: 5432, family: 4 })
    setTimeout(() => resolve("silent", socket.destroy()), 1500)
    socket.on("data", (data) => resolve("is:" + data)).on("error", (error) => resolve(error.code))
  })
  let count = 0
  for (const name of wanted) {
    let last
    const ask = async () => {
      const outcome = await who(name)
      if (outcome !== last) console.log(Date.now(), name, outcome)
      last = outcome
      if (++count % 100 === 0) console.log("asked 100")
      setTimeout(ask, 250)
    }
    ask()
  }`

type Part = 'web' | 'db' | 'cache'

interface Shape {
  /** Settings of each part, beside image and command. */
  parts?: Partial<Record<Part, object>>
  networks?: object
  /** The names by which the web application asks, where they are not those of the services. */
  asks?: [db: string, cache: string]
}

const proxy = { proxy: { external: true } }
const dependsOn = { depends_on: ['db', 'cache'] }

export const shapes: Readonly<Record<string, Shape>> = {
  blog: { parts: { web: { ...dependsOn, ports: ['5432'] } } },
  forum: {
    parts: {
      web: { depends_on: { db: { condition: 'service_healthy' } } },
      db: { healthcheck: { test: ['CMD', 'true'], interval: '5m' } },
    },
  },
  // The web application has two networks, and only one leads to each of the others.
  cloud: {
    parts: { web: { networks: ['dbnet', 'cachenet'] }, db: { networks: ['dbnet'] }, cache: { networks: ['cachenet'] } },
    networks: { dbnet: {}, cachenet: {} },
  },
  // The network of a reverse proxy, which all projects share, comes first by its name, and so has the default route.
  wiki: {
    parts: { web: { ...dependsOn, networks: ['default', 'proxy'] }, cache: { networks: ['default', 'proxy'] } },
    networks: proxy,
  },
  auth: { parts: { web: { ...dependsOn, networks: ['default', 'proxy'] } }, networks: proxy },
  papers: {
    parts: { web: dependsOn, db: { container_name: 'papers_DB' }, cache: { container_name: 'papers-redis' } },
    asks: ['papers_DB', 'papers-redis'],
  },
  photos: {
    parts: { db: { networks: { default: { aliases: ['postgres.internal'] } } }, cache: { hostname: 'valkey' } },
    asks: ['postgres.internal', 'valkey'],
  },
  panel: { parts: { web: dependsOn }, networks: { default: { name: 'panel-net' } } },
  shop: { networks: { default: { ipam: { config: [{ subnet: '172.30.5.0/24' }] } } } },
  zoo: {
    parts: { web: { ...dependsOn, networks: ['default', 'rollcall'] } },
    networks: { rollcall: { external: true } },
  },
}

const parts: Part[] = ['web', 'db', 'cache']

export class SplitProjects {
  readonly #network: PrivateHosts
  readonly projects: readonly string[]

  constructor(network: PrivateHosts, projects = Object.keys(shapes)) {
    this.#network = network
    this.projects = projects
  }

  hostOf(project: string, part: Part): HostName {
    return names[(this.projects.indexOf(project) + parts.indexOf(part)) % names.length] as HostName
  }

  /** Runs Compose for the project, with the same file on each host. */
  compose(host: HostName, project: string, words: string): Promise<string> {
    const { parts: settings = {}, networks = {} } = shapes[project] as Shape
    const service = (part: Part) => ({
      image: 'node:26-bookworm-slim',
      init: true,
      restart: 'always',
      command: ['node', '-e', program, `${project}/${part}`, ...(part === 'web' ? this.#asked(project) : [])],
      ...settings[part],
    })
    const file = JSON.stringify({ services: Object.fromEntries(parts.map((part) => [part, service(part)])), networks })
    return this.#network.type(host, `docker compose -p ${project} -f - ${words} <<'END'\n${file}\nEND`)
  }

  async start(): Promise<void> {
    const onHost = async (host: HostName) => {
      await this.#network.type(host, 'docker network inspect proxy || docker network create proxy')
      for (const project of this.projects) {
        const part = parts.find((each) => this.hostOf(project, each) === host)
        await this.compose(host, project, `up -d --no-deps ${part}`)
      }
    }
    await Promise.all(names.map(onHost))
  }

  /** The answers that the web applications got, each that differs from the one before. */
  async answers(since: 'ever' | 'their start'): Promise<{ asked: number; answers: Answer[] }> {
    const found = { asked: 0, answers: [] as Answer[] }
    for (const project of this.projects) {
      const web = `${project}-web-1`
      const from = since === 'ever' ? '' : `--since "$(docker inspect --format '{{.State.StartedAt}}' ${web})"`
      const log = await this.#network.type(this.hostOf(project, 'web'), `docker logs ${from} ${web}`)
      found.asked += 100 * (log.match(/^asked 100$/gm)?.length ?? 0)
      for (const [, at, name = '', outcome = ''] of log.matchAll(/^(\d+) (\S+) (\S+)$/gm)) {
        const isRight = outcome === `is:${project}/${name === this.#asked(project)[0] ? 'db' : 'cache'}`
        const isForeign = outcome.startsWith('is:') && !outcome.startsWith(`is:${project}/`)
        found.answers.push({ at: Number(at), question: `${project} ${name}`, outcome, isRight, isForeign })
      }
    }
    return found
  }

  /** @returns since when the latest answer to each question is right, by the wall clock */
  async untilAllAnswer(when: string): Promise<number> {
    return until(`${when}: each web application reaches its database and its cache`, async () => {
      const latest = [
        ...new Map((await this.answers('their start')).answers.map((each) => [each.question, each])).values(),
      ]
      const wrong = latest.filter(({ isRight }) => !isRight).map(({ question, outcome }) => `${question} ${outcome}`)
      if (wrong.length > 0) throw new Error(wrong.join(', '))
      return latest.length === 2 * this.projects.length ? Math.max(...latest.map(({ at }) => at)) : undefined
    })
  }

  /** The container that answers the web application at each name or address, over TCP and UDP; '' for none. */
  async reached(project: string, places: readonly string[]): Promise<string[]> {
    const ask = `
      const asks = process.argv.slice(1).flatMap((host) => [
        (end) => require("net").connect({ host, port: 5432, family: 4 }).on("data", end).on("error", () => end("")),
        (end) => require("dgram").createSocket("udp4").on("message", end).on("error", () => end("")).send("?", 5432, host),
      ])
      Promise.all(asks.map((ask) => new Promise((end) => ask(end) + setTimeout(end, 4000, ""))))
        .then((answers) => console.log(JSON.stringify(answers.map(String))) + process.exit())`
    const words = `docker exec ${project}-web-1 node -e '${ask}' ${places.join(' ')}`
    return JSON.parse(await this.#network.type(this.hostOf(project, 'web'), words))
  }

  #asked(project: string): string[] {
    return shapes[project]?.asks ?? ['db', 'cache']
  }
}

interface Answer {
  at: number
  question: string
  outcome: string
  isRight: boolean
  /** The answer came from another project. */
  isForeign: boolean
}
