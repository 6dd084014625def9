/** `doctor`: looks for what is wrong on this host, and says what to type. */
import { env } from 'node:process'
import { type Client, UnexpectedAnswer } from '../../client/client.ts'
import { connect } from '../../client/node/connect.ts'
import type { ConnectOptions } from '../../client/node/connect-options.ts'
import { connectOptions } from '../../client/node/connection-flags.ts'
import { InvalidConnection } from '../../client/node/invalid-connection.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import type { Millis } from '../../model.ts'
import { defineCommand } from '../command.ts'
import { addressCheck } from '../doctor/address-check.ts'
import { agentCheck } from '../doctor/agent-check.ts'
import { configurationCheck } from '../doctor/configuration-check.ts'
import { diagnose, diagnosisLines, diagnosisShape, exitCodeOf } from '../doctor/diagnosis.ts'
import { dnsCheck } from '../doctor/dns-check.ts'
import { dockerCheck } from '../doctor/docker-check.ts'
import type { AgentAnswer, DoctorCheck, DoctorContext } from '../doctor/finding.ts'
import { hostCheck } from '../doctor/host-check.ts'
import { leaderCheck } from '../doctor/leader-check.ts'
import { membersCheck } from '../doctor/members-check.ts'
import { portsCheck } from '../doctor/ports-check.ts'
import { programCheck } from '../doctor/program-check.ts'
import { servicesCheck } from '../doctor/services-check.ts'
import { speedCheck } from '../doctor/speed-check.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { unservedReason } from '../unserved-agent.ts'

const checks: readonly DoctorCheck[] = [
  ...[programCheck, agentCheck, configurationCheck, portsCheck, addressCheck, membersCheck],
  ...[leaderCheck, speedCheck, dnsCheck, servicesCheck, dockerCheck, hostCheck],
]

/** Timeout of each request to the agent. */
const timeout: Millis = 3_000

export const doctor = defineCommand({
  usage: 'doctor [options]',
  takesNoArguments: true,
  help: `Checks this host and its agent, whether or not the agent is running. Does not change anything. If every check passes, prints a single line.

    $ registry doctor
    $ docker exec rollcall-registry-1 registry doctor

Exits with status 0 if every check passes, 1 if there are warnings, and 2 if there are errors.`,
  flags: [
    booleanFlag('verbose', 'Also show the checks that passed or were skipped.'),
    stringFlag(
      'config-dir',
      'path',
      "The agent's configuration directory or file. Default: the configuration of the agent that is running on this host, or /etc/rollcall.",
    ),
    formatFlag,
  ],
  async run(call) {
    const { flags, isGiven, out } = call
    const context = connectionFor(connectOptions(flags), isGiven('http-addr'))
    const configDir = flags['config-dir']
    const reports = await diagnose(checks, { ...context, configDir, agent: askAgent(context.client) })
    if (!printedAsJson(call, diagnosisShape(reports))) {
      for (const line of diagnosisLines(reports, flags.verbose)) out(line)
    }
    return exitCodeOf(reports)
  },
})

/** Falls back to the default connection if the given one is invalid: that is a finding, and no reason to stop. */
function connectionFor(connection: ConnectOptions, hasAddressFlag: boolean): Omit<DoctorContext, 'agent'> {
  try {
    return { connection, hasAddressFlag, environment: env, client: connect({ ...connection, timeout }, env) }
  } catch (error) {
    if (!(error instanceof InvalidConnection)) throw error
    const isOther = ([name]: [string, unknown]) => !/^CONSUL_/.test(name)
    const environment = Object.fromEntries(Object.entries(env).filter(isOther))
    return { connectionError: error.message, connection: {}, environment, client: connect({ timeout }, environment) }
  }
}

async function askAgent(client: Client): Promise<AgentAnswer> {
  try {
    const { value: self } = await client.agent.self()
    // Up to here, any server that answers JSON would pass.
    if (typeof self?.Config?.NodeName === 'string') {
      return { kind: 'agent', self, status: await client.operator.status().catch(() => undefined) }
    }
    return { kind: 'stranger', reason: 'the response did not come from an agent' }
  } catch (error) {
    // The finding names the address already.
    const reason = (error as Error).message.replace(
      /^\S+ (?:cannot be reached: )?(?:dial \w+ \S+: (?:connect: )?)?/,
      '',
    )
    if (!(error instanceof UnexpectedAnswer)) {
      return { kind: /HPE_|Parse Error/.test(reason) ? 'stranger' : 'silent', reason }
    }
    const unserved = unservedReason(error)
    if (unserved !== undefined) return { kind: 'unserved', reason: unserved }
    if (error.status === 403 && /Permission denied|ACL/.test(error.text))
      return { kind: 'guarded', reason: error.text.trim() }
    const requiresTls = error.text.includes('HTTPS server')
    return {
      kind: 'stranger',
      reason: `HTTP status ${error.status}${requiresTls ? ' (the port requires TLS)' : ''}`,
      requiresTls,
    }
  }
}
