/**
 * Three Docker hosts with six Compose projects of one image. In turns Docker is restarted and hosts lose their power, while a client
 * on each host asks ten times a second for each name, by A and by SRV, and sends a request there. Fails if another project answers.
 *
 *   node test/soak/names-rounds.ts [--minutes 20] [--off SECONDS]      as root
 *
 * `--off`: how long a host is without power. Less than a real machine needs to boot may be too short for the others to notice.
 */
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { names } from '../docker/hosts.ts'
import { NeighbourProjects } from '../docker/neighbour-projects.ts'
import { PrivateHosts } from '../docker/private-hosts.ts'

const { values } = parseArgs({
  options: { minutes: { type: 'string', default: '20' }, off: { type: 'string', default: '5' } },
})
const network = new PrivateHosts('names')
const { hosts } = network
const projects = new NeighbourProjects(hosts)

async function cutPower(...which: string[]): Promise<void> {
  hosts.hosts('kill', ...which)
  await pause(Number(values.off) * 1000)
  for (const host of which) hosts.hosts('start', host)
}

const faults = [
  ...names.flatMap((host) => [
    { what: `Docker restarts on ${host}`, cause: async () => void hosts.hosts('restart', host) },
    { what: `${host} loses its power`, cause: () => cutPower(host) },
  ]),
  { what: 'all lose their power', cause: () => cutPower(...names) },
]

try {
  network.up()
  await network.join()
  for (const project of ['blog', 'forum']) projects.start('host1', project, 'published')
  for (const project of ['shop', 'wiki']) projects.start('host2', project, 'private')
  for (const project of ['mail', 'chat']) projects.start('host3', project, 'private')
  for (const host of names) projects.startClient(host, 'private', 100)
  await projects.untilAllAnswer('at first')
  const end = performance.now() + Number(values.minutes) * 60_000
  let round = 0
  for (; performance.now() < end; round++) {
    const { what, cause } = faults[round % faults.length] as (typeof faults)[number]
    console.log(new Date().toISOString(), what)
    await cause()
    // The latest answers of the other hosts' clients may be from before the fault.
    await pause(3000)
    await projects.untilAllAnswer(what)
  }
  const lines = projects.lines()
  const wrong = lines.filter((line) => line.includes(' wrong:'))
  const asked = lines.filter((line) => line.endsWith(' asked 1000')).length * 1000
  if (process.env.VERBOSE) console.log(lines.join('\n'))
  console.log(
    [
      ...wrong.slice(0, 100),
      `${round} faults, about ${asked} questions, ${wrong.length} answers from another project`,
    ].join('\n'),
  )
  process.exitCode = wrong.length > 0 ? 1 : 0
} finally {
  network.down()
}
