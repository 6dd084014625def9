/** Asks a host whether its containers work, and with which options the host can build Rollcall's images. */
import { command, docker } from '../lib/command.ts'
import { fail } from '../lib/errors.ts'
import type { Machine } from './machine.ts'

const advice = `Docker cannot run containers there, so make "docker run --rm hello-world" work first.
If the host is an LXC container, as in Proxmox, enable nesting and update LXC, or use a virtual machine instead.`

const signalRefused = 3
const signalTest = `sleep 9 & kill $! || exit ${signalRefused}`

/**
 * Fails unless a container starts, and can signal its own processes. Pulls the image if necessary. A failed pull is left to the build,
 * whose message names that cause.
 */
export async function checkContainersStart(machine: Machine, image: string): Promise<void> {
  const created = await machine.run(docker`create --entrypoint sh ${image} -c ${signalTest}`)
  const [container] = /^[0-9a-f]{64}$/m.exec(created.text) ?? []
  if (container === undefined) return
  const outcome = await machine.run(docker`start --attach ${container}`)
  await machine.run(docker`rm -fv ${container}`)
  if (outcome.status === signalRefused)
    fail(
      `a container on ${machine.label} cannot signal its own processes, so databases may hang, and containers cannot stop cleanly. With some kernels of Ubuntu 26.04, AppArmor denies these signals; upgrade Docker to 29.10.1 or later there. On other systems, check Docker's AppArmor and seccomp profiles`,
    )
  machine.check(
    'start a container',
    outcome.status === 255 ? outcome : { ...outcome, all: `${outcome.all}\n${advice}` },
  )
}

/**
 * Docker's default network has no IPv6, so a host without an IPv4 route builds in its own network, unless `userns-remap` forbids that.
 * Other hosts keep the default, because the network is part of the key of BuildKit's cache.
 */
export async function buildNetworkOptions(machine: Machine): Promise<string[]> {
  const hasDefaultRoute = async (family: '-4' | '-6'): Promise<boolean> =>
    /^default /m.test((await machine.run(command`ip ${family} route show table all`)).text)
  if ((await hasDefaultRoute('-4')) || !(await hasDefaultRoute('-6'))) return []
  const { text } = await machine.run(docker`info --format {{.SecurityOptions}}`)
  return text.includes('name=userns') ? [] : ['--network', 'host']
}
