/** Images that have gone long without security updates, as the hosts' starters report them. One command updates all hosts. */
import { imageAgeDaysMax, oldImageKind, oldImageSubjects } from '../../api/notices.ts'
import { count, shortened } from '../../lib/counts.ts'
import type { ClusterState } from '../cluster-state.ts'
import { address } from '../links.ts'
import { code, phrase } from '../phrase.ts'
import type { Problem } from './problem.ts'

const imageNames = { [oldImageSubjects.rollcall]: "Rollcall's images", [oldImageSubjects.traefik]: 'Traefik' }

export function imageProblems({ hosts }: ClusterState): Problem[] {
  const found = hosts.flatMap(({ node, notices }) =>
    notices.filter(({ kind }) => kind === oldImageKind).map((notice) => ({ ...notice, host: node.name })),
  )
  if (found.length === 0) return []
  const sentences = Object.entries(imageNames).flatMap(([subject, name]) => {
    const alike = found.filter((each) => each.subject === subject)
    const [oldest] = alike.map(({ facts }) => facts.date).sort()
    return oldest ? `${name} on ${shortened(alike.map(({ host }) => host))}: not updated since ${oldest}.` : []
  })
  const hostCount = new Set(found.map(({ host }) => host)).size
  return [
    {
      id: 'old-images',
      topic: 'docker',
      tone: 'warn',
      title: `Images on ${count(hostCount, 'host')} have had no security updates for more than ${imageAgeDaysMax} days`,
      detail: phrase`${sentences.join(' ')} An upgrade fetches the updates, also without a new release. Without the plugin, run ${code('scripts/upgrade.sh')} on each host. For hosts without internet access, pass a recent release archive with ${code('--archive')}, and load a recent image of Traefik first.`,
      next: { address: address('hosts'), label: 'View hosts', command: 'docker rollcall host upgrade' },
    },
  ]
}
