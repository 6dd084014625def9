/**
 * Ten Compose projects, split over three Docker hosts. Containers, engines, hosts and `registrator network` end at random, while each web
 * application asks its database and its cache four times a second. Fails if another project answers. Then one host gets 200 more containers,
 * and it prints what new connections take and what the program costs while nothing changes.
 *
 *   node test/soak/project-rounds.ts [--minutes 20] [--seed N] [--containers 200]      as root; ROLLCALL_ENGINE=system for that engine
 */
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { median } from '../bench/median.ts'
import { type HostName, names, until } from '../docker/hosts.ts'
import { PrivateHosts } from '../docker/private-hosts.ts'
import { startPublicResolver } from '../docker/public-resolver.ts'
import { SplitProjects } from '../docker/split-projects.ts'

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '20' },
    seed: { type: 'string', default: `${Date.now() % 100_000}` },
    containers: { type: 'string', default: '200' },
  },
})
const network = new PrivateHosts('split')
const { hosts } = network
const projects = new SplitProjects(network)

let random = Number(values.seed) + 1
function anyOf<Item>(items: readonly Item[]): Item {
  random = (random * 48_271) % 2_147_483_647
  return items[random % items.length] as Item
}

/** Each returns when the engine answers again. */
const faults: Record<string, (host: HostName) => Promise<unknown>> = {
  'all containers of a project are made anew, with their networks': async (host) => {
    const project = anyOf(projects.projects)
    const part = (['web', 'db', 'cache'] as const).find((each) => projects.hostOf(project, each) === host)
    await noteAnswers()
    await projects.compose(host, project, 'down')
    await projects.compose(host, project, `up -d --no-deps ${part}`)
  },
  'a container is killed': (host) =>
    kill(host, `$(docker ps -q --filter label=com.docker.compose.project=${anyOf(projects.projects)})`),
  'registrator network is killed': (host) => kill(host, 'rollcall-network-1'),
  'Docker restarts': async (host) => hosts.hosts('restart', host),
  'the power fails': async (host) => [hosts.hosts('kill', host), await pause(5000), hosts.hosts('start', host)],
}
const kill = (host: HostName, container: string) =>
  network.type(host, `kill -9 $(docker inspect --format '{{.State.Pid}}' ${container})`)

/** Answers from another program than the one that was asked for. The log of a container ends with it. */
const wrong = new Map<string, boolean>()
async function noteAnswers(): Promise<void> {
  for (const { at, question, outcome, isRight, isForeign } of (await projects.answers('ever')).answers) {
    if (outcome.startsWith('is:') && !isRight) wrong.set(`${at} ${question} ${outcome}`, isForeign)
  }
}

async function rounds(): Promise<void> {
  const delays = new Map<string, number[]>()
  for (const end = performance.now() + Number(values.minutes) * 60_000; performance.now() < end;) {
    const [[what, cause], host] = [anyOf(Object.entries(faults)), anyOf(names)]
    await cause(host)
    const from = Date.now()
    // The latest answers may be from before the fault.
    await pause(5000)
    const seconds = Math.max(0, (await projects.untilAllAnswer(what)) - from) / 1000
    console.log(`${host}: ${what}; all well after ${seconds.toFixed(1)} s`)
    delays.set(what, [...(delays.get(what) ?? []), seconds])
  }
  await noteAnswers()
  for (const [what, all] of delays)
    console.log(
      `${what}: ${all.length} times, median ${median(all).toFixed(1)} s, at most ${Math.max(...all).toFixed(1)} s`,
    )
  const foreign = [...wrong.values()].filter(Boolean).length
  const { asked } = await projects.answers('ever')
  console.log(
    [
      ...wrong.keys(),
      `more than ${asked} questions: ${foreign} answers from another project, ${wrong.size - foreign} from another part of the own`,
    ].join('\n'),
  )
  if (foreign > 0) process.exitCode = 1
}

/** Measures a connection from host1 to host2, beside the same at a published port of host2. Then the program's share of a core on host1, with all that it starts. */
async function costs(when: string): Promise<void> {
  const published = hosts.type('host2', 'docker port published 5432').replace(/.*:/s, '')
  const connections = `
    const time = (host, port) => new Promise((end) => { const from = performance.now(); require("net").connect(port, host).on("data", () => end(performance.now() - from)) })
    require("dns").lookup("db", 4, async (_, db) => {
      const times = [[], []]
      for (let each = 0; each < 500; each++) times[0].push(await time(db, 5432)), times[1].push(await time("10.0.77.16", ${published}))
      console.log(times.map((all) => all.sort((one, other) => one - other)[250].toFixed(2)).join(" ms beside "))
    })`
  const took = hosts.type('host1', `docker exec blog-web-1 node -e '${connections}'`)
  // Fields 14 to 17: ticks of the process and of those that it has waited for. Not wireguard-go, whose work is the kernel's elsewhere.
  const ticks = () =>
    Number(
      hosts.type(
        'host1',
        `awk '{ print $14 + $15 + $16 + $17 }' /proc/$(docker top rollcall-network-1 -o pid,args | awk '$2 == "node" { print $1 }')/stat`,
      ),
    )
  hosts.type('host1', 'docker pause $(docker ps -q --filter name=-web-1)')
  const before = ticks()
  await pause(60_000)
  const share = (ticks() - before) / 60
  hosts.type('host1', 'docker unpause $(docker ps -q --filter name=-web-1)')
  const rules = hosts.type('host1', 'iptables-save | grep -c "^-A ROLLCALL"')
  console.log(
    `${when}: ${rules} rules; a new connection ${took} ms at a published port; ${share.toFixed(2)} % of a core while nothing changes`,
  )
}

async function crowd(): Promise<void> {
  const answering = `require("net").createServer((socket) => socket.end("x")).listen(5432)`
  hosts.type(
    'host2',
    `docker run -d --name published -p 5432 -e SERVICE_IGNORE=1 node:26-bookworm-slim node -e '${answering}'`,
  )
  await costs('ten containers')
  const idle = {
    image: 'node:26-bookworm-slim',
    command: ['sleep', 'infinity'],
    stop_signal: 'SIGKILL',
    networks: ['front', 'back'],
  }
  const file = JSON.stringify({ services: { idle }, networks: { front: {}, back: {} } })
  const start = (host: HostName, count: string) =>
    network.type(
      host,
      `docker compose -p a-crowd -f - up -d --scale idle=${count} <<'END' >/dev/null 2>&1\n${file}\nEND`,
    )
  await start('host2', '10')
  await start('host1', values.containers)
  const known = () => Number(hosts.type('host2', 'iptables-save | grep -c "^-A ROLLCALL-P-[0-9]* -d"'))
  await until('host2 knows them all', () => known() >= Number(values.containers))
  await pause(10_000)
  await costs(`${values.containers} more, with two networks each`)
}

console.log(`seed ${values.seed}`)
let resolver: { kill(): void } | undefined
try {
  network.up()
  resolver = await startPublicResolver(hosts.set, '10.0.77.1')
  await network.join(`--projects "a-crowd ${projects.projects.join(' ')}"`)
  await projects.start()
  await projects.untilAllAnswer('at first')
  await rounds()
  if (Number(values.containers) > 0) await crowd()
} finally {
  resolver?.kill()
  network.down()
}
