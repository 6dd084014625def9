/** `intention create`, `check`, `match`, `get`, `list` and `delete`. Intentions are stored and have no effect, as their output says. */

import type { IntentionRequest } from '../../api/config-shapes.ts'
import type { IntentionName } from '../../client/mesh.ts'
import { datacenterFlag, idleStaleFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { sorted } from '../../formats/encode-json.ts'
import { parseJsonText } from '../../formats/json-text.ts'
import { keyValueFlag } from '../../formats/key-value-flags.ts'
import { booleanFlag, listFlag } from '../../formats/typed-flags.ts'
import { JsonFields } from '../../http/json/decode-json.ts'
import { linesOf } from '../../lib/one-line.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import {
  CommandFailed,
  columns,
  defineCommand,
  during,
  type Invocation,
  type InvocationWith,
  WrongUsage,
} from '../command.ts'
import { intentionsWarning } from './config.ts'

const readFlags = [datacenterFlag, staleFlag]

const createFlags = [
  datacenterFlag,
  idleStaleFlag,
  booleanFlag('allow', 'Create an "allow" intention. This is the default.'),
  booleanFlag('deny', 'Create a "deny" intention.'),
  booleanFlag('file', 'Treat the arguments as files that each contain one intention in JSON.'),
  listFlag('meta', 'key=value', 'Metadata to store with the intention. Can be repeated.'),
  booleanFlag('replace', 'Replace an existing intention with the same source and destination.'),
]

export const intentionCreate = defineCommand({
  usage: 'intention create [options] SOURCE DESTINATION',
  help: `Use * as a name to match all services. Rollcall has no service mesh, so -deny does not block connections.

    $ registry intention create web db`,
  flags: createFlags,
  async run(call) {
    const { intention } = call.client.mesh
    if (call.flags.allow && call.flags.deny) throw new WrongUsage('Only one of -allow or -deny may be specified.')
    const wanted = call.flags.file
      ? await Promise.all(call.args.map((file) => inFile(call, file)))
      : fromArguments(call)
    if (wanted.length === 0) throw new WrongUsage('Error: Must specify two arguments: source and destination')
    for (const each of wanted) {
      const names = { source: each.SourceName, destination: each.DestinationName }
      const known = call.flags.replace ? await during('Error looking up intention', intention.read(names)) : undefined
      if (known === undefined) {
        await during(`Error creating intention "${line(each)}"`, intention.create(each))
        call.out(`Created: ${line(each)}`)
      } else {
        await during(
          `Error replacing intention "${line(each)}"`,
          intention.replace(known.ID ? { id: known.ID } : names, each),
        )
      }
    }
    call.err(intentionsWarning)
    return 0
  },
})

function fromArguments(call: InvocationWith<typeof createFlags>): IntentionRequest[] {
  const [SourceName = '', DestinationName = ''] = call.args
  const Action = call.flags.deny ? 'deny' : 'allow'
  return call.args.length === 2 ? [{ SourceName, DestinationName, Action, Meta: keyValueFlag(call.flags, 'meta') }] : []
}

async function inFile({ readBytes }: Invocation, file: string): Promise<IntentionRequest> {
  const bytes = await during(`Error reading ${file}`, readBytes(file))
  return during(`Error reading ${file}`, () => {
    const given = parseJsonText(decodeTextFile(bytes, file))
    const fields = new JsonFields<keyof IntentionRequest>(given, 'Intention')
    const names = { SourceName: fields.text('SourceName'), DestinationName: fields.text('DestinationName') }
    return { ...(given as object), ...names, Action: fields.text('Action') }
  })
}

export const intentionCheck = defineCommand({
  usage: 'intention check [options] SOURCE DESTINATION',
  help: `Exits with status 0 for Allowed, 1 for Denied and 2 for an error. Rollcall has no service mesh, so a denied
connection is not actually blocked.

    $ registry intention check web db`,
  flags: readFlags,
  async run({ client, args, out, err }) {
    const [source = '', destination = ''] = args
    try {
      if (args.length !== 2) throw new Error('command requires exactly two arguments: src and dst')
      const { Allowed } = await client.mesh.intention.check(source, destination)
      out(Allowed ? 'Allowed' : 'Denied')
      err(intentionsWarning)
      return Allowed ? 0 : 1
    } catch (error) {
      err(`Error: ${(error as Error).message}`)
      return 2
    }
  },
})

export const intentionMatch = defineCommand({
  usage: 'intention match [options] NAME',
  help: `Intentions are listed in order of precedence. The first intention that matches a connection applies.

    $ registry intention match db`,
  errorPrefix: 'Error matching the connection',
  flags: [
    ...readFlags,
    booleanFlag('destination', 'Match NAME as the destination. This is the default.'),
    booleanFlag('source', 'Match NAME as the source.'),
  ],
  async run(call) {
    const [name, ...more] = call.args
    if (name === undefined || more.length > 0)
      throw new WrongUsage('Error: command requires exactly one argument: src or dst')
    if (call.flags.source && call.flags.destination) {
      throw new WrongUsage('Error: only one of -source or -destination may be specified')
    }
    const found = await call.client.mesh.intention.match(call.flags.source ? 'source' : 'destination', name)
    for (const each of Object.values(found).flat()) call.out(line(each))
    call.err(intentionsWarning)
    return 0
  },
})

export const intentionGet = defineCommand({
  usage: 'intention get [options] SOURCE DESTINATION | ID',
  help: '    $ registry intention get web db',
  errorPrefix: 'Error reading the intention',
  flags: readFlags,
  async run({ client, args, out, err }) {
    const which = namedBy(args)
    const found = await client.mesh.intention.read(which)
    if (found === undefined) {
      const name =
        'id' in which ? `ID "${which.id}"` : `source "${which.source}" and destination "${which.destination}"`
      throw new CommandFailed(`Intention not found with ${name}`)
    }
    const { SourceName: Source, DestinationName: Destination, Action, ID, Description, Meta = {}, CreatedAt } = found
    const rows = [
      ...Object.entries({ Source, Destination, Action, ID, Description }).filter(([, value]) => value),
      ...Object.entries(sorted(Meta)).map(([key, value]) => [`Meta[${key}]`, value]),
      ['Created At', rfc850Time(CreatedAt ?? '0001-01-01T00:00:00Z')],
    ]
    for (const row of columns(rows.map(([name, value]) => [`${name}:`, String(value)]))) out(row)
    if (found.Permissions?.length) out(['Permissions:', ...linesOf(JSON.stringify(found.Permissions, undefined, 2))])
    err(intentionsWarning)
    return 0
  },
})

export const intentionList = defineCommand({
  usage: 'intention list [options]',
  takesNoArguments: true,
  help: '    $ registry intention list',
  errorPrefix: 'Failed to retrieve the intentions list',
  flags: readFlags,
  async run({ client, out, err }) {
    const all = await client.mesh.intention.list()
    const rows = all.map((each) => [
      each.ID ?? '',
      each.SourceName,
      each.Action ?? '',
      each.DestinationName,
      `${each.Precedence}`,
    ])
    if (rows.length > 0)
      for (const row of columns([['ID', 'Source', 'Action', 'Destination', 'Precedence'], ...rows])) out(row)
    err(rows.length > 0 ? intentionsWarning : 'There are no intentions.')
    return rows.length > 0 ? 0 : 2
  },
})

export const intentionDelete = defineCommand({
  usage: 'intention delete [options] SOURCE DESTINATION | ID',
  help: '    $ registry intention delete web db',
  errorPrefix: 'Error deleting the intention',
  flags: [datacenterFlag, idleStaleFlag],
  async run({ client, args, out }) {
    await client.mesh.intention.delete(namedBy(args))
    out('Intention deleted.')
    return 0
  },
})

function namedBy([first, destination, ...more]: readonly string[]): IntentionName {
  if (first === undefined || more.length > 0) throw new WrongUsage('command requires exactly 1 or 2 arguments')
  return destination === undefined ? { id: first } : { source: first, destination }
}

/** `web => db (deny)` */
function line({ SourceName, DestinationName, Action, Permissions = [] }: IntentionRequest): string {
  const count = `${Permissions.length} permission${Permissions.length === 1 ? '' : 's'}`
  return `${SourceName} => ${DestinationName} (${Action ?? count})`
}

/** `Wednesday, 23-Dec-26 06:12:29 UTC` */
function rfc850Time(time: string): string {
  const date = new Date(time)
  const [, day, month, year = '', clock] = date.toUTCString().split(' ')
  const weekday = date.toLocaleDateString('en-US', { weekday: 'long', timeZone: 'UTC' })
  return `${weekday}, ${day}-${month}-${year.slice(-2)} ${clock} UTC`
}
