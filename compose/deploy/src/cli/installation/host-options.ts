/** The options of `init` and `host`. The usage lines define the options of each command. */
import { UsageError } from '../command-line.ts'
import { accessCommands, commands, hostCommands, setupOptions } from '../command-table.ts'

export interface HostOptions {
  operands: string[]
  flags: Set<string>
  /** An empty value ends the use of an option. */
  values: Partial<Record<string, string>>
}

export function parseHostOptions(action: string, args: readonly string[]): HostOptions {
  const [line] = hostCommands.get(action) ?? accessCommands.get(action) ?? commands.init
  const usage = line.replace('[OPTIONS]', setupOptions)
  const placeholders = new Map(
    [...usage.matchAll(/\[--([\w-]+) ?(\w*)\]/g)].map(([, name, placeholder]) => [name, placeholder]),
  )
  const options: HostOptions = { operands: [], flags: new Set(), values: {} }
  const rest = [...args]
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, name = '', inline] = /^--([^=]+)(?:=(.*))?$/s.exec(word === '-y' ? '--yes' : word) ?? []
    if (!word.startsWith('-')) options.operands.push(word)
    else if (placeholders.get(name) === '' && inline === undefined) options.flags.add(name)
    else if (!placeholders.get(name)) throw new UsageError(`${action} has no option "${word}"`)
    else if (name === 'witness' && options.values.witness !== undefined)
      throw new UsageError('--witness can be given only once, because a cluster needs only one witness')
    else {
      const value = inline ?? rest.shift()
      // Traefik's options are the only value that looks like an option.
      const isOption = name === 'traefik-options' ? placeholders.has(value?.slice(2)) : value?.startsWith('--')
      if (value === undefined || isOption) throw new UsageError(`the option --${name} requires a value`)
      const earlier = name === 'allow-from' ? options.values[name] : undefined
      options.values[name] = earlier === undefined ? value : `${earlier},${value}`
    }
  }
  return options
}
