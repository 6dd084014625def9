/** Explains a DNS response: for each instance of the service, why it is in the answer or left out. Pure. */

import { askedPort, isAskedFor, portNameIn, portsText } from '../../api/port-names.ts'
import { shownText } from '../../api/secrets.ts'
import { type Message, type ResourceRecord, types } from '../../formats/dns/message.ts'
import { hostMistake, isHost } from '../../formats/typed-values.ts'
import { preferredInstances } from '../../health/preferred-instances.ts'
import { isMaintenance } from '../../health/worst-status.ts'
import { parseIp } from '../../lib/ip.ts'
import type { Check, Node, Service } from '../../model.ts'
import { typeText } from './presentation.ts'

/** The fields that the reasons depend on; an `Instance` has them. */
export interface ReasonedInstance {
  node: Pick<Node, 'name' | 'address'>
  service: Pick<Service, 'id' | 'address' | 'port' | 'ports' | 'tags'>
  checks: readonly Pick<Check, 'id' | 'status' | 'output' | 'notes' | 'serviceId' | 'node'>[]
}

interface QueryFacts {
  /** Number of the record type. */
  type: number
  tag: string | undefined
  /** `dns_config.only_passing` of the agent. */
  onlyPassing: boolean
  /** The hosts that the agent suspects of having failed; absent: none. */
  suspectedHosts?: ReadonlySet<string> | undefined
}

export interface InstanceReason {
  node: string
  id: string
  /** The instance's `address:port`. */
  where: string
  answered: boolean
  /** `question`: it asks for another tag or address family. `address`: not a valid one. `room`: the answer is full. */
  leftOutBy?: 'check' | 'question' | 'address' | 'suspicion' | 'room'
  why: string
}

/** One reason for each instance, in their order. */
export function instanceReasons(
  instances: readonly ReasonedInstance[],
  asked: QueryFacts,
  message: Message,
): InstanceReason[] {
  const records = [...message.answers, ...message.additional]
  const crowded = message.truncated
    ? 'healthy, but the response was truncated: query over TCP'
    : 'healthy, but not in this response: each response contains a different subset'
  const avoided = avoidedInstances(instances, asked)
  return instances.map((instance) => {
    const { node, service } = instance
    const address = service.address || node.address
    const { port } = askedPort(service, asked.tag) ?? service
    const where = `${address.includes(':') ? `[${address}]` : address}:${port}`
    const reason = { node: node.name, id: service.id, where, answered: false }
    const lacking = withoutTag(instance, asked)
    const check = lacking === undefined ? decidingCheck(instance, asked) : undefined
    if (check !== undefined) return { ...reason, leftOutBy: 'check', why: `excluded: ${checkText(check)}` }
    const other = lacking ?? ofOtherFamily(address, asked)
    if (other !== undefined) return { ...reason, leftOutBy: 'question', why: `excluded: ${other}` }
    if (!isHost(address))
      return { ...reason, leftOutBy: 'address', why: `unreachable: its address ${hostMistake(address)}` }
    const isInResponse = isNamed(records, message, address, asked.type, port)
    // The response decides, unless the address is a host name, which the response need not show.
    if (avoided.has(instance) && (!isInResponse || parseIp(address) === undefined))
      return { ...reason, leftOutBy: 'suspicion', why: `excluded: node ${node.name} is suspected of having failed` }
    return isInResponse
      ? { ...reason, answered: true, why: 'in the response' }
      : { ...reason, leftOutBy: 'room', why: crowded }
  })
}

/** The healthy instances that DNS leaves out because their hosts are suspected. */
function avoidedInstances(instances: readonly ReasonedInstance[], asked: QueryFacts): Set<ReasonedInstance> {
  const candidates = instances.filter((instance) => {
    const address = instance.service.address || instance.node.address
    return (
      (withoutTag(instance, asked) ?? decidingCheck(instance, asked) ?? ofOtherFamily(address, asked)) === undefined
    )
  })
  const preferred = new Set(preferredInstances(candidates, asked.suspectedHosts ?? new Set()))
  return new Set(candidates.filter((instance) => !preferred.has(instance)))
}

export function withoutTag({ service }: ReasonedInstance, { tag }: Pick<QueryFacts, 'tag'>): string | undefined {
  if (isAskedFor(service, tag?.toLowerCase())) return undefined
  const { tags, ports } = service
  const portName = portNameIn(tag)
  if (portName !== undefined) return `it has no port named "${portName}"${ports ? `, only ${portsText(ports)}` : ''}`
  return `it does not have the tag "${tag}"${tags.length > 0 ? `, only ${tags.join(', ')}` : ''}`
}

type ReasonedCheck = ReasonedInstance['checks'][number]

export function decidingCheck(
  { checks }: ReasonedInstance,
  { onlyPassing }: Pick<QueryFacts, 'onlyPassing'>,
): ReasonedCheck | undefined {
  const maintenance = checks.find(({ id }) => isMaintenance(id))
  return maintenance ?? checks.find(({ status }) => status === 'critical' || (onlyPassing && status !== 'passing'))
}

function ofOtherFamily(address: string, { type }: QueryFacts): string | undefined {
  const family = parseIp(address)?.length
  const wanted = type === types.A ? 4 : type === types.AAAA ? 16 : undefined
  if (family === undefined || wanted === undefined || family === wanted) return undefined
  return `its address family does not match the query type ${typeText(type)}`
}

export function checkText({ id, status, output, notes, serviceId, node }: ReasonedCheck): string {
  if (isMaintenance(id)) return `${serviceId === '' ? `node ${node} is ` : ''}in maintenance mode: ${shownText(notes)}`
  const whose = serviceId === '' ? `on node ${node} ` : ''
  const [said = ''] = shownText(output).trim().split('\n')
  return `check "${id}" ${whose}is ${status}${said === '' ? '' : `: ${said.slice(0, 120)}`}`
}

function isNamed(
  records: readonly ResourceRecord[],
  message: Message,
  address: string,
  type: number,
  port: number,
): boolean {
  const octets = parseIp(address)?.join('.')
  const at = records.filter(({ data }) =>
    data.type === 'A' || data.type === 'AAAA' ? parseIp(data.address)?.join('.') === octets : false,
  )
  if (type !== types.SRV) return octets === undefined ? message.answers.length > 0 : at.length > 0
  return message.answers.some(({ data }) => {
    if (data.type !== 'SRV' || data.port !== port) return false
    const target = data.target.join('.').toLowerCase()
    if (octets === undefined) return target === address.toLowerCase().replace(/\.$/, '')
    return at.some(({ name }) => name.join('.').toLowerCase() === target)
  })
}
