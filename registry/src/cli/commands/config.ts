/** `config write`, `read`, `list` and `delete`: configuration entries, which are stored and have no effect. */
import { datacenterFlag, idleStaleFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { parseHcl } from '../../formats/hcl.ts'
import { duplicateNames, parseJsonText } from '../../formats/json-text.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { type EntryFields, entryFields } from '../../http/endpoints/mesh/config-entry-fields.ts'
import { entryName } from '../../http/endpoints/mesh/config-entry-rules.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import { CommandFailed, defineCommand, during, type Invocation, type InvocationWith, WrongUsage } from '../command.ts'
import { requiredFlag } from '../required-flag.ts'
import { unknownKeyWarnings } from './shared/config-entry-keys.ts'

const kindFlag = stringFlag('kind', 'kind', 'Kind of the configuration entry, such as service-defaults.')
const nameFlag = stringFlag('name', 'name', 'Name of the configuration entry.')
const writeFlags = [
  datacenterFlag,
  idleStaleFlag,
  booleanFlag('cas', 'Check-and-set: proceed only if the entry has not changed since -modify-index.'),
  stringFlag(
    'modify-index',
    'index',
    'The ModifyIndex that -cas expects. For "config write", 0 means that the entry must not exist yet.',
    { default: '0' },
  ),
]

export const configWrite = defineCommand({
  usage: 'config write [options] FILE',
  help: `FILE contains HCL or JSON. Use - to read standard input. The entry is stored and you can read it back, but it
has no effect because Rollcall has no service mesh.

    $ registry config write web-defaults.hcl`,
  flags: writeFlags,
  async run(call) {
    const [file, ...more] = call.args
    if (file === undefined || more.length > 0) {
      throw new WrongUsage('Must provide exactly one positional argument to specify the config entry to write')
    }
    const cas = casOf(call)
    const { kind, name, fields } = await entryInFile(call, file)
    const isWritten = await during(
      `Error writing config entry ${kind}/${name}`,
      call.client.mesh.entry.write(fields, cas),
    )
    if (!isWritten) throw new CommandFailed(`Config entry not updated: ${kind}/${name}`)
    call.out(`Config entry written: ${kind}/${name}`)
    call.err(
      kind === 'service-intentions'
        ? intentionsWarning
        : 'Warning: the entry has no effect because Rollcall has no service mesh.',
    )
    for (const warning of unknownKeyWarnings(kind, Object.keys(fields))) call.err(warning)
    return 0
  },
})

export const intentionsWarning =
  'Warning: intentions have no effect because Rollcall has no service mesh. "deny" does not block connections.'

export const configRead = defineCommand({
  usage: 'config read [options]',
  takesNoArguments: true,
  help: '    $ registry config read -kind=service-defaults -name=web',
  flags: [datacenterFlag, staleFlag, kindFlag, nameFlag],
  async run(call) {
    const [kind, name] = [required(call, 'kind'), required(call, 'name')]
    const entry = await during(`Error reading config entry ${kind}/${name}`, call.client.mesh.entry.read(kind, name))
    call.outJson(JSON.stringify(entry, undefined, 4))
    return 0
  },
})

export const configList = defineCommand({
  usage: 'config list [options]',
  takesNoArguments: true,
  help: '    $ registry config list -kind=service-defaults',
  flags: [datacenterFlag, staleFlag, kindFlag],
  async run(call) {
    const kind = required(call, 'kind')
    const entries = await during(`Error listing config entries for kind "${kind}"`, call.client.mesh.entry.list(kind))
    for (const { Kind, Name = Kind } of entries) call.out(Name)
    return 0
  },
})

export const configDelete = defineCommand({
  usage: 'config delete [options]',
  takesNoArguments: true,
  help: '    $ registry config delete -kind=service-defaults -name=web',
  flags: [
    ...writeFlags,
    kindFlag,
    nameFlag,
    stringFlag('filename', 'file', 'Read the kind and name from this file instead of -kind and -name.'),
  ],
  async run(call) {
    const { flags, isGiven, client, out } = call
    const file = flags.filename
    if (file && (isGiven('kind') || isGiven('name'))) {
      throw new WrongUsage("filename can't be used with kind or name")
    }
    if (!file && !flags.kind) throw new WrongUsage('Must specify the -kind or -filename parameter')
    const cas = casOf(call)
    if (cas === '0') throw new WrongUsage('Must specify a -modify-index greater than 0 with -cas')
    const { kind, name } = file
      ? await entryInFile(call, file)
      : { kind: required(call, 'kind'), name: required(call, 'name') }
    const isDeleted = await during(
      `Error deleting config entry ${kind}/${name}`,
      client.mesh.entry.delete(kind, name, cas),
    )
    if (!isDeleted) throw new CommandFailed(`Config entry not deleted: ${kind}/${name}`)
    out(`Config entry deleted: ${kind}/${name}`)
    return 0
  },
})

const required = <Name extends string>(
  call: Invocation<Record<NoInfer<Name>, string | undefined>>,
  name: Name,
): string => requiredFlag(call, name, `Must specify the -${name} parameter`)

function casOf({ flags }: InvocationWith<typeof writeFlags>): string | undefined {
  const index = flags['modify-index']
  if (!/^\d+$/.test(index)) throw new WrongUsage(`-modify-index: expected a whole number, received "${index}"`)
  if (flags.cas) return index
  if (index !== '0') throw new WrongUsage('Cannot specify -modify-index without -cas')
  return undefined
}

async function entryInFile(
  { readBytes, err }: Invocation,
  file: string,
): Promise<{ kind: string; name: string; fields: EntryFields }> {
  const bytes = await during('Failed to load data', readBytes(file))
  return during('Failed to decode config entry input', () => {
    const text = decodeTextFile(bytes, file)
    const isJson = /^\s*[{[]/.test(text)
    const fields = entryFields(isJson ? parseJsonText(text) : parseHcl(text), !isJson)
    const repeated = isJson ? duplicateNames(text) : []
    if (repeated.length > 0)
      err(`Warning: only the last value of each duplicate JSON key is used: ${repeated.join(', ')}`)
    return { ...entryName(fields), fields }
  })
}
