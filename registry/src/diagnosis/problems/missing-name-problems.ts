/** Names that programs have been asking DNS for in vain for minutes. A service that has a problem of its own gets no second one. */
import { markOf } from '../../api/container-meta.ts'
import { count, shortened } from '../../lib/counts.ts'
import { shellWord } from '../../lib/shell-word.ts'
import type { ClusterState } from '../cluster-state.ts'
import { address, projectAddress } from '../links.ts'
import { type MissingName, missingNames } from '../missing-names.ts'
import { phrase } from '../phrase.ts'
import { collapseAbove, type Problem } from './problem.ts'

/** @param others all other problems of the cluster */
export function missingNameProblems(state: ClusterState, others: readonly Problem[]): Problem[] {
  // Without a leader nothing can be registered, and that is the problem.
  if (!state.hasLeader) return []
  // Instances that are left out are a problem of their service, their host or its registrator.
  const names = missingNames(state).filter(({ isPersistent, lacking }) => isPersistent && lacking !== 'health')
  if (names.length === 0) return []
  // A service without instances may have one as well: its container crashed, or its registration is refused.
  const explained = new Set(
    others
      .flatMap((problem) => problem.parts?.() ?? [problem])
      .flatMap(({ service }) => (service === undefined || state.services.has(service) ? [] : [service.toLowerCase()])),
  )
  return collapseAbove(
    names.filter(({ wanted }) => !explained.has(wanted)),
    (each) => (each.project === undefined ? askedInVain(each, state) : missingDependency(each, each.project)),
    (all) => ({
      id: 'missing-names',
      topic: 'services',
      tone: 'warn',
      title: `DNS queries for ${count(all.length, 'name')} keep failing`,
      detail: `${shortened(all.map(({ name }) => name))}.`,
      next: { address: address('dns'), label: 'View names', command: 'registry dns' },
    }),
  )
}

function missingDependency({ name, wanted, since, asked, why }: MissingName, project: string): Problem {
  return {
    id: `project/${projectAddress(project)}:${name}`,
    topic: 'services',
    tone: 'bad',
    project,
    since,
    service: wanted,
    title: `${wanted} is down`,
    detail: phrase`${why()} ${asked}`,
    next: {
      address: projectAddress(project),
      label: 'View project',
      command: `registry projects ${shellWord(project)}`,
    },
  }
}

function askedInVain(missing: MissingName, state: ClusterState): Problem {
  const { name, lacking, since, hosts, asked, why } = missing
  const argument = `${name.startsWith('-') ? '-- ' : ''}${shellWord(name)}`
  const [advice, command] =
    lacking === 'permission'
      ? ['', `registry acl why ${argument}`]
      : lacking === 'datacenter'
        ? [' Correct the name in the application.', 'registry catalog datacenters']
        : [' Correct the name in the application, or start the missing service.', `registry dns ${argument}`]
  return {
    id: `missing-name/${name}`,
    topic: 'services',
    tone: 'warn',
    host: hosts.length === 1 ? hosts[0] : undefined,
    since,
    title: `DNS queries for ${name} keep failing`,
    detail: phrase`${why()} ${asked}${advice}${shortNameAdvice(missing, state)}`,
    next: { address: address('dns', { name }), label: 'View DNS response', command },
  }
}

/** With `ndots:1` a resolver tries `db.service.consul` before `db`, which Docker answers. Such a program works. */
function shortNameAdvice({ name, wanted, hosts }: MissingName, state: ClusterState): string {
  const isOfCompose = state.hosts
    .flatMap(({ node, instances }) => (hosts.includes(node.name) ? instances : []))
    .some(({ service }) => markOf(service, 'application')?.toLowerCase().endsWith(`/${wanted}`))
  if (!isOfCompose || !name.startsWith(`${wanted}.service.`)) return ''
  return ` If the application is looking for ${wanted} in its own Compose project, a search domain makes it try this name first. To avoid that, use "${wanted}." with the trailing dot.`
}
