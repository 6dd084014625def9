/**
 * The differences from one engine that docs/reference/images-and-files.md describes. Each rule replaces one expected value with another
 * exact value, so no rule hides a file from the comparison. Exit statuses, versions and recreations have no rules.
 */
import { join } from 'node:path'
import { type ComposeStep, type User, users } from './generator.ts'
import { type Containers, filesBelow, type MountedFiles, type ObservedContainer } from './observation.ts'

/** A command, and the containers around it. */
export interface Transition {
  step: ComposeStep
  /** The project directories of plain Compose. */
  checkouts: Record<User, string>
  plainBefore: Containers
  plain: Containers
  cluster: Containers
}

/** A host's copy of the read-only files of one service. */
interface HostCopy {
  files: MountedFiles
  /** Who deployed the service last. */
  lastUser: User
  /** The files that each checkout had when it last refreshed the copy. */
  deployed: Partial<Record<User, MountedFiles>>
}

interface FileFacts {
  path: string
  /** Whether the command copies the service's mounts, by the table "When files are copied". */
  isRefreshed: boolean
  isFromOtherCheckout: boolean
  wasDeployedByUser: boolean
  inCheckout: string | undefined
  inCopy: string | undefined
  inDataOfAnyCheckout: string | undefined
}

type Rule = [
  name: string,
  applies: (file: FileFacts) => boolean,
  expected: 'inCheckout' | 'inCopy' | 'inDataOfAnyCheckout',
]

/** The first rule that applies decides. Without a rule, and in volumes, a container sees the same as with plain Compose. */
const rules: Rule[] = [
  ['all checkouts share ./data', ({ path }) => path.startsWith('data/'), 'inDataOfAnyCheckout'],
  ['an edit arrives only with a command for its service', ({ isRefreshed }) => !isRefreshed, 'inCopy'],
  [
    'only a checkout that had a file removes it',
    (file) => file.inCheckout === undefined && !file.wasDeployedByUser,
    'inCopy',
  ],
  ['all checkouts share one copy', ({ isFromOtherCheckout }) => isFromOtherCheckout, 'inCheckout'],
]

const copyKey = (name: string, { host }: ObservedContainer): string => `${host} ${name.replace(/-\d+$/, '')}`
const isData = (path: string): boolean => /^(data|volume|anonymous)\//.test(path)

export class DocumentedDifferences {
  /** The names of the rules that have changed an expectation. */
  readonly usedRules = new Set<string>()
  #copies = new Map<string, HostCopy>()

  /** What each running container of the cluster must see after a command. Call it once for each command. */
  expectedFiles({ step, checkouts, plainBefore, plain, cluster }: Transition): Record<string, MountedFiles> {
    const expected: Record<string, MountedFiles> = {}
    const copies = new Map<string, HostCopy>()
    const data: MountedFiles = Object.assign({}, ...users.map((user) => filesBelow(checkouts[user], 'data')))
    for (const [name, container] of Object.entries(cluster)) {
      const key = copyKey(name, container)
      const copy = this.#copies.get(key) ?? { files: {}, lastUser: step.user, deployed: {} }
      copies.set(key, copy)
      const reference = plain[name]
      if (reference?.view === undefined) continue
      const hasStarted = reference.startedAt !== plainBefore[name]?.startedAt
      const isSelected = step.selected.includes(reference.service)
      const isKept = step.args.includes('--no-recreate') && reference.id === plainBefore[name]?.id
      // Both checkouts are on one machine, so a mere start finds the path that deployed the container.
      const isMereStart = hasStarted && (!isSelected || isKept) && reference.directory === checkouts[copy.lastUser]
      const user = isMereStart ? copy.lastUser : step.user
      const source = filesBelow(join(checkouts[user], reference.service))
      const isFromOtherCheckout = reference.directory !== checkouts[user]
      const isLastUser = copy.lastUser === user
      const isRun = step.args.startsWith('run ')
      const isRefreshed = (isSelected && !isKept && !isRun) || ((isSelected || hasStarted) && isLastUser)
      const paths = Object.keys({
        ...reference.view.files,
        ...copy.files,
        ...source,
        ...(reference.service.startsWith('db') && data),
      })
      const entries = paths.flatMap((path): [string, string][] => {
        const content = this.#expectedContent(reference.view?.files[path], {
          path,
          isRefreshed,
          isFromOtherCheckout,
          wasDeployedByUser: path in (copy.deployed[user] ?? {}),
          inCheckout: source[path],
          inCopy: copy.files[path],
          inDataOfAnyCheckout: data[path],
        })
        return content === undefined ? [] : [[path, content]]
      })
      expected[name] = Object.fromEntries(entries)
      const files = Object.fromEntries(entries.filter(([path]) => !isData(path)))
      if (isRefreshed) copies.set(key, { files, lastUser: user, deployed: { ...copy.deployed, [user]: source } })
    }
    this.#copies = copies
    return expected
  }

  #expectedContent(withPlainCompose: string | undefined, file: FileFacts): string | undefined {
    const rule = /^(volume|anonymous)\//.test(file.path) ? undefined : rules.find(([, applies]) => applies(file))
    if (rule === undefined) return withPlainCompose
    const [name, , expected] = rule
    if (file[expected] !== withPlainCompose) this.usedRules.add(name)
    return file[expected]
  }
}
