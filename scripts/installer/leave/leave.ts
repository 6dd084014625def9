/** leave.sh: removes this host, a host that is down, or other hosts over SSH. */
import { readFileSync } from 'node:fs'
import { daemonFile } from '../host/daemon-file.ts'
import { environmentOf, requireDocker } from '../host/engine.ts'
import { isRoot, permits } from '../host/files.ts'
import { Installation } from '../host/installation.ts'
import { correctOwnJoinIp } from '../host/join-ip.ts'
import { withoutBrackets } from '../lib/addresses.ts'
import { parseEnv } from '../lib/env-file.ts'
import { fail } from '../lib/errors.ts'
import type { ExaminedHost } from '../remote/facts.ts'
import { removeDeadHost } from './dead-host.ts'
import { ownContainers } from './inventory.ts'
import { parseLeaveOptions } from './options.ts'
import { leaveOverSsh } from './other-hosts.ts'
import { leaveHere } from './this-host.ts'

export async function leave(root: string, args: string[]): Promise<void> {
  const options = parseLeaveOptions(args)
  if (options.targets.length > 0) return forgetHosts(root, await leaveOverSsh(options))
  if (options.restoresDns && !isRoot())
    fail(`--restore-docker-dns requires root, because it changes ${daemonFile} and restarts Docker`)
  const host = new Installation(root, requireDocker())
  const projects = host.projectsWithData()
  if (!projects.includes(host.project)) host.project = projects[0] ?? host.project
  const [agent = ''] = ownContainers(host, ['registry'])
  if (agent)
    host.name =
      environmentOf(agent)
        .find((each) => each.startsWith('NODE_NAME='))
        ?.split('=')[1] ?? ''
  await (options.name && options.name !== host.name ? removeDeadHost : leaveHere)(host, agent, options)
}

/** This machine may be a remaining member, a member of another cluster, or a machine without Docker. */
async function forgetHosts(root: string, removed: ExaminedHost[]): Promise<void> {
  const path = `${root}/compose/.env`
  if (!permits(path, 'R_OK')) return
  const { JOIN_IP = '' } = parseEnv(readFileSync(path), path).values
  const isListed = removed.some(
    ({ settings: { PUBLIC_IP } }) => PUBLIC_IP && JOIN_IP.includes(withoutBrackets(PUBLIC_IP)),
  )
  const names = removed.map(({ name }) => name)
  if (isListed) await correctOwnJoinIp(new Installation(root, requireDocker()), names)
}
