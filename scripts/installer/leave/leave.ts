/** leave.sh: removes this host, a host that is down, or other hosts over SSH. */
import { daemonFile } from '../host/daemon-file.ts'
import { environmentOf, requireDocker } from '../host/engine.ts'
import { isRoot } from '../host/files.ts'
import { Installation } from '../host/installation.ts'
import { fail } from '../lib/errors.ts'
import { removeDeadHost } from './dead-host.ts'
import { ownContainers } from './inventory.ts'
import { parseLeaveOptions } from './options.ts'
import { leaveOverSsh } from './other-hosts.ts'
import { leaveHere } from './this-host.ts'

export async function leave(root: string, args: string[]): Promise<void> {
  const options = parseLeaveOptions(args)
  if (options.targets.length > 0) return leaveOverSsh(options)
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
