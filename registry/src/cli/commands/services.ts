/** `services`: all services with the health of their instances, or the instances of one. As `consul`, this is only a group of commands. */
import { namedPort, portsText } from '../../api/port-names.ts'
import type { InstanceStatusShape, ServiceInstancesShape } from '../../api/shapes.ts'
import type { Client } from '../../client/client.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { healthLabel } from '../../diagnosis/labels.ts'
import { addressText } from '../../io/address.ts'
import { instanceFilter } from '../../web/pages/services/service-search.ts'
import type { TextStyle } from '../colour.ts'
import { defineCommand, type Invocation, tooManyArguments } from '../command.ts'
import { type FormatInvocation, formatFlag, printedAsJson } from '../format-flag.ts'
import { leaderlessNote, sinceText } from '../known-servers.ts'
import { missingServiceLines } from './shared/missing-service.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'
import { namedColumns, serviceTable, tones, uncheckedLines } from './shared/service-table.ts'

export const services = defineCommand({
  usage: 'services [options] [NAME | SEARCH...]',
  help: `Without arguments, lists all services and the health of their instances. With NAME, lists the instances of that
service and explains why any are unhealthy. If a service has the same name as a subcommand, put -- before the name.

    $ registry services
    $ registry services web
    $ registry services -- register

An argument that contains ":" or "|" starts a search, with the same syntax as the Services page of the web UI: tag:v1,
host:host3 or meta.team:a. Use tag:v* to match a prefix, and a|b to match either value. Other search terms match part of
a name or tag. A service is listed if one of its instances matches all terms.

    $ registry services host:host3
    $ registry services 'tag:v1|v2' blog

Use the subcommands to register and deregister services with the agent:

    $ registry services register -name=web -port=8080
    $ registry services deregister -id=web`,
  errorPrefix: 'Error reading the services',
  reportsHiddenRows: true,
  flags: [datacenterFlag, formatFlag],
  async run(call) {
    const { args } = call
    if (args.length > 1) return args.some(isSearch) ? all(call, args) : tooManyArguments(call, '1')
    const [name] = args
    return name === undefined || name === '' ? all(call) : one(call, name)
  },
})

const isSearch = (word: string) => /[:|]/.test(word)

async function all(call: FormatInvocation, search: readonly string[] = []): Promise<number> {
  const { client, out, err, style } = call
  const found = await rollcallOnly(client.operator.status())
  const names = await matchingNames(client, search)
  const shown = found.Services.filter(({ Name }) => names?.has(Name) ?? true)
  const exitCode = names !== undefined && shown.length === 0 ? 2 : 0
  if (printedAsJson(call, shown)) return exitCode
  if (shown.length > 0) for (const line of namedColumns(serviceTable(shown, style.out))) out(line)
  else if (names !== undefined) err(`No service matches ${search.join(' ')}.`)
  else call.reportEmpty('No services are registered.')
  for (const line of uncheckedLines(shown)) err(line)
  const note = leaderlessNote(found)
  if (note !== undefined) err(note)
  return exitCode
}

/** The matching names; undefined without a search. Reads are stale, since the list works without a leader. */
async function matchingNames({ catalog }: Client, search: readonly string[]): Promise<Set<string> | undefined> {
  const matches = instanceFilter(search.join(' '))
  if (matches === undefined) return undefined
  const names = new Set<string>()
  for (const { Node: name } of (await catalog.nodes({ stale: true })).value) {
    const { value } = await catalog.node(name, { stale: true })
    for (const { Service, Tags, Meta } of Object.values(value?.Services ?? {})) {
      if (matches({ node: { name }, service: { name: Service, tags: Tags ?? [], meta: Meta } })) names.add(Service)
    }
  }
  return names
}

async function one(call: FormatInvocation, name: string): Promise<number> {
  const { client, out, err, style } = call
  const found = await rollcallOnly(client.operator.instances(name))
  if (found.Instances.length === 0 && ['list', 'ls'].includes(name)) return all(call)
  if (found.Instances.length === 0 && isSearch(name)) return all(call, [name])
  const exitCode = found.Instances.length === 0 ? 2 : 0
  if (printedAsJson(call, found)) return exitCode
  if (exitCode === 0) for (const line of description(found, style.out)) out(line)
  else for (const line of missing(found, call)) err(line)
  const note = leaderlessNote(found)
  if (note !== undefined) err(note)
  return exitCode
}

function description({ Headline, DNSNames, Instances, Time }: ServiceInstancesShape, style: TextStyle): string[] {
  const [dnsName = 'This service name is not a valid DNS name'] = DNSNames
  const rows = Instances.map((instance) => [
    instance.Node,
    addressOf(instance),
    instance.ID,
    healthText(instance, Time, style),
  ])
  return [style.strong(Headline), dnsName, '', ...namedColumns([['Host', 'Address', 'Instance', 'Health'], ...rows])]
}

/** The instance's address and ports; without a port, its socket path or address. */
function addressOf({ Address, Port, Ports, SocketPath }: InstanceStatusShape): string {
  if (Port === 0) return SocketPath ?? Address
  const named = Ports ? ` (${portsText(Ports.map(namedPort))})` : ''
  return addressText({ host: Address, port: Port }) + named
}

/** `in maintenance for 4 minutes: new disk` */
function healthText(
  { Status, Health, Reason, Since }: InstanceStatusShape,
  now: string,
  { health }: TextStyle,
): string {
  const text = health(tones[Status], healthLabel(Health))
  return `${text}${sinceText(Since, now)}${Reason === '' ? '' : `: ${Reason}`}`
}

/** Other tools' words for our subcommands. */
const otherWords: ReadonlyMap<string, string> = new Map([
  ['add', 'register'],
  ['remove', 'deregister'],
  ['rm', 'deregister'],
  ['unregister', 'deregister'],
])

/** The message for an unknown service, with what was probably meant: another service, or a command. */
function missing(found: ServiceInstancesShape, { args: [name = ''], calledAs }: Invocation): string[] {
  const { Headline, NearNames, ResultsFilteredByACLs } = found
  // The list would not have it either.
  if (ResultsFilteredByACLs) return [`${Headline}.`]
  const command = otherWords.get(name)
  const others = NearNames.join(', ')
  const hints = [
    ...(others === '' ? [] : [`Did you mean ${others}?`]),
    ...(command === undefined ? [] : [`Did you mean "${calledAs} services ${command}"?`]),
  ]
  const text = [`${Headline}.`, ...(hints.length > 0 ? hints : [`Run "${calledAs} services" to list all services.`])]
  return [text.join(' '), ...(command === undefined ? missingServiceLines(found) : [])]
}
