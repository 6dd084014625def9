/** `dns [NAME [TYPE]]`: queries the agent like a resolver, and shows the response and the reasons for it; or lists missing names. */
import { env } from 'node:process'
import { type DnsFacts, dnsFacts } from '../../agent/dns-facts.ts'
import { containerPortService } from '../../api/port-names.ts'
import { type Client, UnexpectedAnswer } from '../../client/client.ts'
import { agentAddress } from '../../client/node/connect.ts'
import { connectOptions } from '../../client/node/connection-flags.ts'
import { thereAre } from '../../diagnosis/missing-names.ts'
import { type InstanceReason, instanceReasons } from '../../dns/explain/instance-reasons.ts'
import { messageLines, rcodeText, recordText, typeText } from '../../dns/explain/presentation.ts'
import { questionFrom } from '../../dns/explain/question.ts'
import { nameFrom, type Subject, subjectOf, textOf } from '../../dns/name.ts'
import { type Message, type Question, rcodes, types } from '../../formats/dns/message.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { addressText } from '../../io/address.ts'
import { formatIp } from '../../lib/ip.ts'
import { columns, defineCommand } from '../command.ts'
import { askDns, dnsServerOf } from '../dns-exchange.ts'
import { type FormatInvocation, formatFlag, printedAsJson } from '../format-flag.ts'
import { missingServiceLines } from './shared/missing-service.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'
import { abandonedText, doubtfulHosts, reasonedInstance } from './shared/service-entries.ts'

export const dns = defineCommand({
  usage: 'dns [options] [NAME [TYPE]]',
  errorPrefix: 'Error querying DNS',
  help: `Sends a DNS query to the agent, and explains why each instance of the service is included in the response or
excluded from it:

    $ registry dns web.service.consul
    $ registry dns web SRV
    $ registry dns 10.0.0.1

Without a name, lists the names that failed to resolve on any host in the last hour.`,
  flags: [
    stringFlag(
      'dns-addr',
      'address',
      'Address and port of the DNS server. Default: the DNS address that the agent reports.',
    ),
    booleanFlag('tcp', 'Query over TCP, so that the response is never truncated.'),
    formatFlag,
  ],
  async run(call) {
    const { client, flags, args, out, err } = call
    const [name, type] = args
    if (name === undefined) return listMissingNames(call)
    const { Config, DebugConfig } = (await client.agent.self()).value
    const facts = dnsFacts(DebugConfig)
    let question =
      args.length > 2
        ? `Expected a name and an optional record type, received ${args.length} arguments`
        : questionFrom(name, type, facts.domain)
    if (typeof question === 'string') {
      err(question)
      return 1
    }
    const { base, socketPath } = agentAddress(connectOptions(flags), env)
    const server = dnsServerOf(flags['dns-addr'], facts, socketPath === undefined ? base : undefined)
    const { tcp } = flags
    let { message, over } = await askDns(server, question, { tcp })
    // Some hosts have only IPv6 addresses.
    if (type === undefined && question.type === types.A && isEmpty(message)) {
      const six = { ...question, type: types.AAAA }
      const answer = await askDns(server, six, { tcp })
      if (!isEmpty(answer.message)) [question, message, over] = [six, answer.message, answer.over]
    }
    const subject = subjectOf(question.name, {
      domains: [nameFrom(facts.domain) ?? []],
      datacenter: Config.Datacenter,
    })
    const { notes, instances } = await explanation(client, subject, question, message, facts)
    const answer = {
      Server: addressText(server),
      Rcode: rcodeText(message.rcode),
      Answers: message.answers.map(recordText),
    }
    if (printedAsJson(call, { ...answer, Notes: notes, Instances: instances }))
      return message.answers.length === 0 ? 2 : 0
    out(`;; ${textOf(question.name)} ${typeText(question.type)}, sent to ${addressText(server)} over ${over}`)
    for (const line of messageLines(message)) out(line)
    out(['', ';; WHY:'])
    for (const note of notes) out(note)
    for (const line of columns(instances.map(({ node, id, where, why }) => [node, id, where, why]))) out(line)
    return message.answers.length === 0 ? 2 : 0
  },
})

async function listMissingNames(call: FormatInvocation): Promise<number> {
  const { client, out, err, calledAs } = call
  const { MissingNames: names = [], ResultsFilteredByACLs } = await rollcallOnly(client.operator.status())
  if (printedAsJson(call, names)) return 0
  for (const { Name, Text } of names) out(`${Name}: ${Text}`)
  const readable = ResultsFilteredByACLs ? ' visible to your token' : ''
  if (names.length === 0)
    err(
      `No failed DNS lookups${readable} were recorded in the last hour. Run "${calledAs} dns NAME" to look up a name.`,
    )
  return 0
}

/** NODATA: the name exists, without records of that type. */
const isEmpty = ({ rcode, answers }: Message) => rcode === rcodes.NOERROR && answers.length === 0

/** Consul does not have the endpoint, and suspects no host. */
async function suspectedHostsOf(client: Client): Promise<Set<string>> {
  try {
    return new Set((await client.suspectedHosts()).value)
  } catch (error) {
    if (error instanceof UnexpectedAnswer && [403, 404].includes(error.status)) return new Set()
    throw error
  }
}

interface Explanation {
  notes: string[]
  instances: InstanceReason[]
}

async function explanation(
  client: Client,
  subject: Subject,
  { type }: Question,
  message: Message,
  { domain, recursors, followsHost, onlyPassing }: DnsFacts,
): Promise<Explanation> {
  const only = (note: string): Explanation => ({ notes: [note], instances: [] })
  switch (subject.kind) {
    case 'service': {
      const { service, tag, datacenter } = subject
      const options = { stale: true, ...(datacenter === undefined ? {} : { datacenter }) }
      const entries = (await client.health.service(service, options)).value
      if (entries.length === 0) return { notes: await missingNotes(client, subject, domain), instances: [] }
      const suspectedHosts = datacenter === undefined ? await suspectedHostsOf(client) : undefined
      const instances = instanceReasons(
        entries.map(reasonedInstance),
        { type, tag, onlyPassing, suspectedHosts },
        message,
      )
      const answered = instances.filter(({ answered }) => answered).length
      const notes = [`Service "${service}": ${answered} of ${entries.length} instances are in the response`]
      const other = answered === 0 ? containerPortService(service, tag) : undefined
      if (other !== undefined && (await client.health.service(other, options)).value.length > 0) {
        notes.push(
          `Each additional port of a container is registered as a separate service: ${other}.service.${domain}`,
        )
      }
      for (const host of (await doubtfulHosts(client, entries)).abandoned) notes.push(abandonedText(host))
      return { notes, instances }
    }
    case 'node': {
      const there = message.answers.length > 0 || message.rcode === rcodes.NOERROR
      return only(
        there
          ? `The name refers to node "${subject.node}" in the catalog`
          : `Node "${subject.node}" was not found. Run "registry members" to list the nodes.`,
      )
    }
    case 'query':
      return only(
        `The name executes the prepared query "${subject.query}". For details, see /v1/query/${subject.query}/explain`,
      )
    case 'address':
      return only(
        subject.octets === undefined
          ? 'The name does not encode a valid IP address: it has the wrong number of digits'
          : `The name encodes the address ${formatIp(subject.octets)}`,
      )
    case 'reverse':
      return only(`A reverse lookup of ${formatIp(subject.octets)} searches nodes first, then services`)
    case 'emptyNonTerminal':
    case 'unknown':
      return only(
        `Names in the domain "${domain}" must have one of these forms: NAME.service, TAG.NAME.service, PORT.port.NAME.service, _NAME._TAG.service, NAME.node, NAME.query or HEX.addr`,
      )
    case 'outside':
      if (followsHost)
        return only(
          `The name is outside the domain "${domain}", so the agent forwards the query to its host's DNS servers`,
        )
      return only(
        recursors.length === 0
          ? `The name is outside the domain "${domain}" and the agent has no recursors (-recursor), so the query is refused`
          : `The name is outside the domain "${domain}", so the agent forwards the query to its recursors: ${recursors.join(', ')}`,
      )
    default:
      return subject satisfies never
  }
}

async function missingNotes(
  client: Client,
  { service, datacenter }: Subject & { kind: 'service' },
  domain: string,
): Promise<string[]> {
  // Consul does not have the endpoint, and the answer of DNS is worth showing without it.
  const found = datacenter === undefined ? await client.operator.instances(service).catch(() => undefined) : undefined
  if (found?.ResultsFilteredByACLs) return [found.Headline]
  const near = thereAre((found?.NearNames ?? []).map((each) => `${each}.service.${domain}`))
  return [
    `Service "${service}" was not found.${near === '' ? ' Run "registry catalog services" to list the services.' : near}`,
    ...(found === undefined ? [] : missingServiceLines(found)),
  ]
}
