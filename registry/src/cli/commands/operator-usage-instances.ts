/** `operator usage instances`: counts of services, instances and nodes, in the words of Consul from 1.14 on. */
import type { UsageShape } from '../../api/shapes.ts'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { booleanFlag } from '../../formats/typed-flags.ts'
import { columns, defineCommand, tooManyArguments } from '../command.ts'

export const usageInstances = defineCommand({
  usage: 'operator usage instances [options]',
  help: '    $ registry operator usage instances',
  errorPrefix: 'Error fetching usage information',
  flags: [
    booleanFlag('all-datacenters', 'Report every datacenter separately.'),
    booleanFlag('billable', "Show only the service counts, which exclude the servers' built-in service."),
    booleanFlag('connect', 'Show only the service mesh counts. Rollcall has no service mesh.'),
    datacenterFlag,
    staleFlag,
  ],
  async run(call) {
    const { client, flags, out, err } = call
    if (call.args.length > 0) return tooManyArguments(call, '0')
    const { 'all-datacenters': isGlobal, billable: onlyBillable, connect: onlyConnect } = flags
    if (onlyBillable && onlyConnect) {
      err('Cannot specify both -billable and -connect flags')
      return 1
    }
    const { Usage } = (await client.operator.usage(isGlobal)).value
    const datacenters = Object.entries(Usage).sort(([one], [other]) => (one < other ? -1 : 1))
    const lines: string[] = []
    if (!onlyConnect) lines.push(...totals(datacenters), '', 'Billable Services', ...billable(datacenters, isGlobal))
    if (!onlyConnect && !onlyBillable) lines.push('', 'Nodes', ...nodes(datacenters), '')
    if (!onlyBillable) lines.push('Connect Services', ...connect(datacenters, isGlobal))
    for (const line of lines) out(line)
    return 0
  },
})

type Datacenters = readonly (readonly [name: string, usage: UsageShape['Usage'][string]])[]

const sum = (numbers: readonly number[]) => numbers.reduce((total, each) => total + each, 0)

function totals(datacenters: Datacenters): string[] {
  const all = sum(datacenters.map(([, { BillableServiceInstances }]) => BillableServiceInstances))
  return [
    `Billable Service Instances Total: ${all}`,
    ...datacenters.map(([name, usage]) => `${name} Billable Service Instances: ${usage.BillableServiceInstances}`),
  ]
}

/** Consul's gap between columns. */
const table = (rows: readonly (readonly (string | number)[])[]) =>
  columns(
    rows.map((row) => row.map(String)),
    6,
  )

function billable(datacenters: Datacenters, isGlobal: boolean): string[] {
  const rows = datacenters.map(([name, usage]) => [name, usage.Services, usage.BillableServiceInstances] as const)
  if (!isGlobal) return table([['Services', 'Service instances'], ...rows.map(([, ...counts]) => counts)])
  const all = ['Total', sum(rows.map(([, services]) => services)), sum(rows.map(([, , instances]) => instances))]
  return table([['Datacenter', 'Services', 'Service instances'], ...rows, ['', '', ''], all])
}

function nodes(datacenters: Datacenters): string[] {
  const rows = datacenters.map(([name, { Nodes }]) => [name, Nodes] as const)
  return table([['Datacenter', 'Count'], ...rows, ['', ''], ['Total', sum(rows.map(([, count]) => count))]])
}

function connect(datacenters: Datacenters, isGlobal: boolean): string[] {
  const rows = datacenters.flatMap(([name, { ConnectServiceInstances }]) =>
    Object.entries(ConnectServiceInstances)
      .sort(([one], [other]) => (one < other ? -1 : 1))
      .map(([type, count]) => [name, type, count] as const),
  )
  if (!isGlobal) return table([['Type', 'Service instances'], ...rows.map(([, ...counts]) => counts)])
  const all = ['Total', '', sum(rows.map(([, , count]) => count))]
  return table([['Datacenter', 'Type', 'Service instances'], ...rows, ['', '', ''], all])
}
