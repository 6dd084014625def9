/** Lets groups of tests share a cluster. A failure skips only the rest of its own group. */
import { names, skipAfterFailure } from '../hosts.ts'
import type { DeployCluster } from './cluster.ts'

/** For groups in which hosts fail during commands. */
export const shortTimeout = 'ROLLCALL_TIMEOUT_SECONDS=20'

/** @returns a function like `describe`, whose groups begin with three running hosts and no container of another group */
export function groupsOn(cluster: DeployCluster) {
  return (title: string, tests: (cluster: DeployCluster) => void, variables = '') =>
    describe(title, () => {
      skipAfterFailure()
      before(async () => {
        cluster.variables = variables
        await restore(cluster)
      })
      tests(cluster)
    })
}

async function restore(cluster: DeployCluster): Promise<void> {
  const { hosts } = cluster
  const status = hosts.hosts('status')
  for (const host of names) {
    if (new RegExp(`^${host} \\S+ off `, 'm').test(status)) cluster.boot(host)
    else hosts.hosts('heal', host)
    const ofProjects = `--format '{{.ID}} {{.Label "com.docker.compose.project"}}' | awk '$2 && $2 != "rollcall" { print $1 }'`
    hosts.type(host, `docker ps -a ${ofProjects} | xargs -r docker rm -f`)
    hosts.type(host, 'docker ps -aq --filter name=^rollcall-standby | xargs -r docker rm -f')
    hosts.type(host, `docker network ls ${ofProjects} | xargs -r docker network rm`)
  }
  await cluster.untilRecovered()
}
