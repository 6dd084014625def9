/** Is there an agent where commands look for it, and is it the one of this host? */
import { existsSync } from 'node:fs'
import { rollcallVersion } from '../../api/versions.ts'
import { agentAddress } from '../../client/node/connect.ts'
import type { AgentConfig } from '../../config/agent-config.ts'
import { addressText } from '../../io/address.ts'
import { listed } from '../../lib/counts.ts'
import { unservedTitle } from '../unserved-agent.ts'
import { isOwnAddress } from './agent-location.ts'
import { type AgentAnswer, type DoctorCheck, type Finding, isRollcall, ok } from './finding.ts'
import { configOf, localAgents } from './local-agents.ts'

type AnsweringAgent = Extract<AgentAnswer, { kind: 'agent' }>

interface AgentFacts {
  answer: AgentAnswer
  /** Where commands look for the agent. */
  address: string
  /** The option or variable that sets the address; undefined for the default. */
  source: '-http-addr' | 'CONSUL_HTTP_ADDR' | undefined
  /** The address belongs to this host. */
  isHere: boolean
  /** Where agents of this host listen for HTTP. */
  local: string[]
  /** The addresses that the agent at `address` is told to join, if its options can be read here. */
  retryJoin: string[]
  /** The number of agents in containers of this host. */
  contained: number
  /** systemd can start the agent. */
  hasUnit: boolean
  version: string
}

const defaultAddress = '127.0.0.1:8500'

export const agentCheck: DoctorCheck = {
  name: 'agent',
  async run({ agent, connection, environment, hasAddressFlag, connectionError }) {
    const { base, socketPath } = agentAddress(connection, environment)
    const { host } = new URL(base)
    const found = localAgents()
    const configs = found.flatMap((each) => (each.isContained ? [] : (configOf(each) ?? [])))
    const address = socketPath ?? host
    const findings = judgeAgent({
      answer: await agent,
      address,
      source: hasAddressFlag ? '-http-addr' : environment.CONSUL_HTTP_ADDR ? 'CONSUL_HTTP_ADDR' : undefined,
      isHere: isOwnAddress({ connection, environment }),
      local: configs.flatMap(httpAddressOf),
      retryJoin: configs.flatMap((config) => (httpAddressOf(config).includes(address) ? config.retryJoin : [])),
      contained: found.filter(({ isContained }) => isContained).length,
      hasUnit: ['/etc', '/usr/lib', '/lib'].some((folder) => existsSync(`${folder}/systemd/system/rollcall.service`)),
      version: rollcallVersion,
    })
    if (connectionError === undefined) return findings
    const text = `the address, token or certificate for the agent cannot be used: ${connectionError}`
    const advice = 'Correct the option or the CONSUL_ variable. The other checks go on without these.'
    return [{ status: 'error', text, advice }, ...findings]
  },
}

function httpAddressOf({ listen, ports }: AgentConfig): string[] {
  const [host] = listen.http
  if (host === undefined) return []
  if (host.startsWith('unix://')) return [host]
  return ports.http <= 0
    ? []
    : [addressText({ host: { '0.0.0.0': '127.0.0.1', '::': '::1' }[host] ?? host, port: ports.http })]
}

export function judgeAgent(facts: AgentFacts): Finding[] {
  const { answer, address, source } = facts
  switch (answer.kind) {
    case 'agent':
      return judgeAnswering(facts, answer)
    case 'guarded':
      return [
        {
          status: 'warning',
          text: `the agent at ${address} tells nothing without a token that may read it: ${answer.reason}`,
          advice: 'Give one with -token-file, or in CONSUL_HTTP_TOKEN. What it needs:',
          command: 'registry acl why "GET /v1/agent/self"',
        },
      ]
    case 'unserved': {
      const targets = facts.retryJoin.length === 0 ? '' : ` Its -retry-join is ${listed(facts.retryJoin)}.`
      return [{ status: 'error', text: unservedTitle, advice: `${answer.reason}${targets}` }]
    }
    case 'stranger':
      if (facts.local.includes(address) || answer.requiresTls) {
        const text = `the agent at ${address} does not tell about itself: ${answer.reason}`
        return [{ status: 'error', text, advice: 'Any command shows the whole answer.', command: 'registry info' }]
      }
      return [
        {
          status: 'error',
          text: `another program answers at ${address}, and no agent: ${answer.reason}`,
          advice: 'The check of ports names it. End it, or give the agent another port with -http-port.',
          ...redirected(facts),
        },
      ]
    case 'silent':
      return [
        {
          status: 'error',
          text: `no agent answers at ${address}${source === undefined ? '' : `, where ${source} leads`}: ${answer.reason}`,
          ...(facts.local.includes(address) ? hanging : redirected(facts, startAdvice(facts))),
        },
      ]
    default:
      return answer satisfies never
  }
}

/** The finding for an agent whose process runs but does not answer. */
const hanging: Partial<Finding> = {
  advice:
    'An agent of this host has that address and hangs, or has only just been started. Start it again if it stays so.',
}

/** Where the agent of this host is instead, if one runs. */
function redirected({ address, source, local }: AgentFacts, otherwise: Partial<Finding> = {}): Partial<Finding> {
  const [other] = local.filter((each) => each !== address)
  if (other === undefined) return otherwise
  const advice = `The agent of this host listens at ${other}.`
  if (source === '-http-addr') return { advice }
  return { advice, command: other === defaultAddress ? 'unset CONSUL_HTTP_ADDR' : `export CONSUL_HTTP_ADDR=${other}` }
}

function startAdvice({ hasUnit, contained, isHere }: AgentFacts): Partial<Finding> {
  if (!isHere)
    return {
      advice: 'Is it running on that host, does it listen there (-client), and do firewalls let its port through?',
    }
  if (hasUnit) return { advice: 'journalctl -u rollcall says why it ended.', command: 'systemctl start rollcall' }
  if (contained > 0) return { advice: 'One runs in a container of this host: docker exec CONTAINER registry doctor' }
  return { advice: 'Start it; if it ends again, its log says why. In a container: docker start, docker logs.' }
}

function judgeAnswering(
  { address, source, isHere, local, version }: AgentFacts,
  { self, status }: AnsweringAgent,
): Finding[] {
  const { Config } = self
  const named = `${Config.NodeName}, a ${Config.Server ? 'server' : 'client'} of ${Config.Datacenter}`
  if (!isRollcall(self)) {
    return [
      {
        status: 'warning',
        text: `the agent at ${address} is Consul ${Config.Version}, and not Rollcall: some checks need that`,
      },
    ]
  }
  if (!isHere && local.length > 0) {
    return [
      {
        status: 'warning',
        text: `${source} leads to ${Config.NodeName} at ${address}, while this host has an agent of its own`,
        ...redirected({ address, source, local } as AgentFacts),
      },
    ]
  }
  const build = status?.Hosts.find(({ Name }) => Name === Config.NodeName)?.Version || version
  if (build !== version) {
    return [
      {
        status: 'warning',
        text: `the agent runs Rollcall ${build}, and this program is ${version}`,
        advice: 'After an upgrade the agent has to be started again.',
      },
    ]
  }
  return [ok(`${named}, answers at ${address}`)]
}
