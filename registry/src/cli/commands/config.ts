/** `config write`, `read`, `list` and `delete`: configuration entries, which are stored and have no effect. */

import { datacenterFlag, idleStaleFlag, staleFlag } from '../../client/node/agent-connection.ts'
import type { Flag } from '../../formats/flags.ts'
import { parseHcl } from '../../formats/hcl.ts'
import { duplicateNames, parseJsonText } from '../../formats/json-text.ts'
import { type EntryFields, entryFields } from '../../http/endpoints/mesh/config-entry-fields.ts'
import { entryName } from '../../http/endpoints/mesh/config-entry-rules.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import { type Command, CommandFailed, during, type Invocation, WrongUsage } from '../command.ts'

const kindFlag: Flag = { name: 'kind', takes: 'value', value: 'kind', help: 'Such as service-defaults.' }
const nameFlag: Flag = { name: 'name', takes: 'value', value: 'name', help: 'Of the entry.' }
const writeFlags: readonly Flag[] = [
  datacenterFlag,
  idleStaleFlag,
  { name: 'cas', takes: 'nothing', help: 'Only if the entry has not changed since -modify-index.' },
  { name: 'modify-index', takes: 'value', value: 'index', help: 'For -cas. With 0, only a new entry is written.' },
]

export const configWrite: Command = {
  usage: 'config write [options] FILE',
  help: `FILE is HCL or JSON; - is standard input. The entry is stored and given back. It has no effect: there is no service mesh here.

    $ registry config write web-defaults.hcl`,
  flags: writeFlags,
  async run(call: Invocation) {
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
        : 'Warning: the entry has no effect: there is no service mesh here.',
    )
    return 0
  },
}

export const intentionsWarning =
  'Warning: intentions have no effect: there is no service mesh here, and "deny" stops no connection.'

export const configRead: Command = {
  usage: 'config read [options]',
  takesNoArguments: true,
  help: '    $ registry config read -kind=service-defaults -name=web',
  flags: [datacenterFlag, staleFlag, kindFlag, nameFlag],
  async run(call: Invocation) {
    const [kind, name] = [required(call, 'kind'), required(call, 'name')]
    const entry = await during(`Error reading config entry ${kind}/${name}`, call.client.mesh.entry.read(kind, name))
    call.out(JSON.stringify(entry, undefined, 4))
    return 0
  },
}

export const configList: Command = {
  usage: 'config list [options]',
  takesNoArguments: true,
  help: '    $ registry config list -kind=service-defaults',
  flags: [datacenterFlag, staleFlag, kindFlag],
  async run(call: Invocation) {
    const kind = required(call, 'kind')
    const entries = await during(`Error listing config entries for kind "${kind}"`, call.client.mesh.entry.list(kind))
    for (const { Kind, Name = Kind } of entries) call.out(Name)
    return 0
  },
}

export const configDelete: Command = {
  usage: 'config delete [options]',
  takesNoArguments: true,
  help: '    $ registry config delete -kind=service-defaults -name=web',
  flags: [
    ...writeFlags,
    kindFlag,
    nameFlag,
    { name: 'filename', takes: 'value', value: 'file', help: 'Has the entry, in place of -kind and -name.' },
  ],
  async run(call: Invocation) {
    const { flagValues, client, out } = call
    const file = flagValues.get('filename')
    if (file && (flagValues.has('kind') || flagValues.has('name'))) {
      throw new WrongUsage("filename can't be used with kind or name")
    }
    if (!file && !flagValues.get('kind')) throw new WrongUsage('Must specify the -kind or -filename parameter')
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
}

function required({ flagValues }: Invocation, flag: string): string {
  const value = flagValues.get(flag)
  if (!value) throw new WrongUsage(`Must specify the -${flag} parameter`)
  return value
}

function casOf({ flagValues }: Invocation): string | undefined {
  const index = flagValues.get('modify-index') ?? '0'
  if (!/^\d+$/.test(index)) throw new WrongUsage(`-modify-index: expected a whole number, received "${index}"`)
  if (flagValues.get('cas') === 'true') return index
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
      err(`Warning: of a name that is there several times JSON keeps the last only: ${repeated.join(', ')}`)
    return { ...entryName(fields), fields }
  })
}
