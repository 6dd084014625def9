/** Parses the arguments of a script. The errors of `util.parseArgs` speak of its own syntax, so this module words them. */
import { type ParseArgsOptionsConfig, parseArgs } from 'node:util'
import { fail } from './errors.ts'

type Config<Options> = { options: Options; allowPositionals: true }

/** @param hints the text after "requires", for an option whose value is missing */
export function parseArguments<const Options extends ParseArgsOptionsConfig>(
  script: 'join' | 'leave' | 'upgrade',
  args: readonly string[],
  options: Options,
  hints: Readonly<Record<string, string>> = {},
): ReturnType<typeof parseArgs<Config<Options>>> {
  for (const token of parseArgs({ args, options, strict: false, tokens: true }).tokens) {
    if (token.kind !== 'option') continue
    const { name, rawName, value, index } = token
    if (!Object.hasOwn(options, name)) fail(`unknown option "${args[index]}"; see scripts/${script}.sh --help`)
    const takesValue = options[name]?.type === 'string'
    if (takesValue && (value === undefined || value.startsWith('-')))
      fail(`${rawName} requires ${hints[name] ?? 'a value'}`)
    if (!takesValue && value !== undefined) fail(`${rawName} takes no value, received "${value}"`)
  }
  return parseArgs({ args, options, allowPositionals: true })
}
