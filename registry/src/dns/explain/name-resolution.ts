/** Whether the DNS name of a service leads to an address. Asks the stages that serve the DNS port, with their token and settings. */
import type { NameResolutionShape, ServiceQuestion } from '../../api/name-resolution.ts'
import { decode, encode } from '../../formats/dns/codec.ts'
import { classes, type Message, type Name, queryMessage, rcodes, types } from '../../formats/dns/message.ts'
import { nameFrom, subjectOf, textOf, zoneOf } from '../name.ts'
import { dnsResponder, type ResponderOptions } from '../responder.ts'
import { rcodeText } from './presentation.ts'

export async function nameResolution(sources: ResponderOptions, asked: ServiceQuestion): Promise<NameResolutionShape> {
  const reason = await failureReason(sources, asked)
  return { Reason: reason ?? '', OnlyPassing: sources.settings.onlyPassing }
}

async function failureReason(sources: ResponderOptions, asked: ServiceQuestion): Promise<string | undefined> {
  const { settings, recursors } = sources
  const domain = settings.domainName.join('.')
  const given = nameFrom(asked.name ?? `${asked.service}.service.${domain}`) ?? []
  const subject = subjectOf(given, settings)
  if (subject.kind !== 'service' || subject.service !== asked.service.toLowerCase()) {
    // A service such as "a.b" has no DNS name, so its clients use the HTTP API.
    if (asked.name === undefined) return undefined
    return `the agent's DNS has no such name for the service; its domain is "${domain}"`
  }
  const zone = zoneOf(given, settings.domains) ?? []
  const { datacenter = settings.datacenter } = asked
  const name =
    subject.datacenter === undefined && datacenter !== settings.datacenter
      ? [...given.slice(0, -zone.length), datacenter, ...zone]
      : given
  let message = await ask(sources, name, subject.onlySrv ? types.SRV : types.A)
  const hasAddress = () => message.answers.some(({ data }) => data.type !== 'CNAME')
  if (message.rcode === rcodes.NOERROR && !hasAddress()) message = await ask(sources, name, types.AAAA)
  if (hasAddress()) return undefined
  const text = textOf(name).slice(0, -1)
  const alias = message.answers.at(-1)?.data
  if (alias?.type === 'CNAME') {
    // Without recursors, it is the client's resolver that follows an alias out of the domain.
    if (recursors === undefined && zoneOf(alias.target, settings.domains) === undefined) return undefined
    return `its address is a host name that does not resolve. For details, run: registry dns ${text}`
  }
  const isLocal = name === given && subject.datacenter === undefined
  return isLocal && sources.view().instances(asked.service).value.length < asked.instances.length
    ? `the token that DNS uses may not read the service or its host. For details, run: registry acl why ${text}`
    : `DNS responds with ${rcodeText(message.rcode)} and no address. For details, run: registry dns ${text}`
}

async function ask(sources: ResponderOptions, name: Name, type: number): Promise<Message> {
  const question = { name, type, class: classes.IN }
  const query = queryMessage({ question, recursionDesired: true, checkingDisabled: false, edns: undefined }, 0)
  const reply = await dnsResponder(sources).respond(encode(query), 'tcp')
  return (reply && decode(reply)) ?? { ...query, rcode: rcodes.SERVFAIL }
}
