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
    const text = `the address, token or certificate for connecting to the agent is invalid: ${connectionError}`
    const advice =
      'Correct the option or the CONSUL_ environment variable. The other checks ran without these connection settings.'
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
          text: `the agent at ${address} requires a token with permission to read agent information: ${answer.reason}`,
          advice: 'Provide a token with -token-file or CONSUL_HTTP_TOKEN. To see the required permissions, run:',
          command: 'registry acl why "GET /v1/agent/self"',
        },
      ]
    case 'unserved': {
      const targets =
        facts.retryJoin.length === 0 ? '' : ` The agent's -retry-join is set to ${listed(facts.retryJoin)}.`
      return [{ status: 'error', text: unservedTitle, advice: `${answer.reason}${targets}` }]
    }
    case 'stranger':
      if (facts.local.includes(address) || answer.requiresTls) {
        const text = `the agent at ${address} did not return its status: ${answer.reason}`
        return [{ status: 'error', text, advice: 'To see the full response, run:', command: 'registry info' }]
      }
      return [
        {
          status: 'error',
          text: `the process listening on ${address} is not an agent: ${answer.reason}`,
          advice:
            'The ports check identifies the process. Stop the process, or move the agent to another port with -http-port.',
          ...redirected(facts),
        },
      ]
    case 'silent':
      return [
        {
          status: 'error',
          text: `cannot reach an agent at ${address}${source === undefined ? '' : ` (set by ${source})`}: ${answer.reason}`,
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
    'An agent on this host uses that address, but it is hung or still starting. If the problem persists, restart the agent.',
}

/** Where the agent of this host is instead, if one runs. */
function redirected({ address, source, local }: AgentFacts, otherwise: Partial<Finding> = {}): Partial<Finding> {
  const [other] = local.filter((each) => each !== address)
  if (other === undefined) return otherwise
  const advice = `The agent on this host is listening on ${other}.`
  if (source === '-http-addr') return { advice }
  return { advice, command: other === defaultAddress ? 'unset CONSUL_HTTP_ADDR' : `export CONSUL_HTTP_ADDR=${other}` }
}

function startAdvice({ hasUnit, contained, isHere }: AgentFacts): Partial<Finding> {
  if (!isHere)
    return {
      advice:
        'Check that the agent is running on that host, that it listens on that address (-client), and that firewalls allow the port.',
    }
  if (hasUnit)
    return {
      advice: 'Run "journalctl -u rollcall" to see why the agent stopped. To start it, run:',
      command: 'systemctl start rollcall',
    }
  if (contained > 0)
    return { advice: 'An agent is running in a container on this host. Run: docker exec CONTAINER registry doctor' }
  return {
    advice:
      'Start the agent. If it exits again, check its log. For an agent in a container, use "docker start" and "docker logs".',
  }
}

function judgeAnswering(
  { address, source, isHere, local, version }: AgentFacts,
  { self, status }: AnsweringAgent,
): Finding[] {
  const { Config } = self
  const named = `${Config.NodeName} (${Config.Server ? 'server' : 'client agent'} in ${Config.Datacenter})`
  if (!isRollcall(self)) {
    return [
      {
        status: 'warning',
        text: `the agent at ${address} is Consul ${Config.Version}, not Rollcall; some checks only work with Rollcall`,
      },
    ]
  }
  if (!isHere && local.length > 0) {
    return [
      {
        status: 'warning',
        text: `${source} points to ${Config.NodeName} at ${address}, but this host runs a different agent`,
        ...redirected({ address, source, local } as AgentFacts),
      },
    ]
  }
  const build = status?.Hosts.find(({ Name }) => Name === Config.NodeName)?.Version || version
  if (build !== version) {
    return [
      {
        status: 'warning',
        text: `the agent is running Rollcall ${build}, but this command is version ${version}`,
        advice: 'Restart the agent after you upgrade Rollcall.',
      },
    ]
  }
  return [ok(`${named} is responding at ${address}`)]
}
