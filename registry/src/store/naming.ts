/**
 * How the cluster names the services of containers, and which programs still ask for former names. A cluster has the scheme `image`
 * unless it began with another one.
 */
import { isNamingScheme, type NamingScheme, namingSchemes } from '../api/container-meta.ts'
import type { Millis, NodeName, ServiceName } from '../model.ts'
import { expectIndex, expectText, type Fields, malformedField } from './command-validation.ts'

/** A program has asked an agent for a name that ends with the scheme `both`. */
interface FormerNameUse {
  node: NodeName
  name: ServiceName
  /** The program's address, and how it asked. */
  client: string
  /** When the program asked, by the wall clock. */
  askedAt: Millis
}

export interface Naming {
  scheme: NamingScheme
  /** The uses of former names since the scheme was last set, latest first. */
  uses: readonly FormerNameUse[]
}

export type NamingCommand = { type: 'naming.set'; scheme: NamingScheme } | ({ type: 'naming.use' } & FormerNameUse)

export const namingOf = (scheme: NamingScheme): Naming => ({ scheme, uses: [] })

export const usesMax = 500

export const isSameUse = (one: Omit<FormerNameUse, 'askedAt'>, other: Omit<FormerNameUse, 'askedAt'>): boolean =>
  one.node === other.node && one.name === other.name && one.client === other.client

export function applyNaming(naming: Naming, command: NamingCommand): Naming {
  if (command.type === 'naming.set') return namingOf(command.scheme)
  if (naming.scheme !== 'both') return naming
  const { node, name, client, askedAt } = command
  const others = naming.uses.filter((each) => !isSameUse(each, command))
  return { ...naming, uses: [{ node, name, client, askedAt }, ...others].slice(0, usesMax) }
}

export const namingShapes: Readonly<Record<NamingCommand['type'], (command: Fields) => void>> = {
  'naming.set': ({ scheme }) => {
    if (!isNamingScheme(scheme)) throw malformedField('scheme', `one of ${namingSchemes.join(', ')}`, scheme)
  },
  'naming.use': (command) => {
    for (const field of ['node', 'name', 'client']) expectText(command[field], field)
    expectIndex(command.askedAt, 'askedAt')
  },
}
