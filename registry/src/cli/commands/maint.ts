/** `maint`: maintenance mode, which takes the node or one of its services out of DNS and `?passing`. */
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { isMaintenance } from '../../health/worst-status.ts'
import { addressText } from '../../io/address.ts'
import { nodeMaintenanceId } from '../../model.ts'
import {
  type Command,
  defineCommand,
  during,
  type Invocation,
  type InvocationWith,
  tooManyArguments,
  WrongUsage,
} from '../command.ts'
import { confirmedForAll } from '../confirmation.ts'
import { type FormatInvocation, formatFlag, printedAsJson } from '../format-flag.ts'
import { localServiceIds, serviceError } from './shared/local-service.ts'
import { whatIfLines } from './what-if.ts'

const errorPrefix = 'Error querying the agent'

const reasonFlag = stringFlag('reason', 'text', 'Reason for the maintenance, shown to other operators.')
const nodeFlag = stringFlag(
  'node',
  'name',
  "Name of the node. An agent can only change its own node; for any other node, the command explains how to reach that node's agent.",
)

/** Arguments that the user expects to change something. Any other, such as `status`, shows what is in maintenance. */
const stateText: readonly string[] = ['enable', 'disable']

export const maint = defineCommand({
  usage: 'maint [-enable | -disable] [options]',
  takesNoArguments: true,
  help: `A node or service in maintenance mode remains registered, but is excluded from DNS and from queries for healthy
instances. Without -enable or -disable, the command lists what is in maintenance mode on this host. "maint on" and
"maint off" are equivalent to -enable and -disable.

    $ registry maint on -reason="new disk"
    $ registry maint on web
    $ registry maint off`,
  errorPrefix,
  flags: [
    formatFlag,
    booleanFlag('disable', 'Disable maintenance mode.'),
    booleanFlag('enable', 'Enable maintenance mode.'),
    nodeFlag,
    { ...reasonFlag, help: 'Reason for the maintenance, shown to other operators. Requires -enable.' },
    stringFlag('service', 'id', 'Change only the service with this ID instead of the whole node.'),
  ],
  async run(call) {
    const { enable, disable, reason = '', service = '' } = call.flags
    const [word = ''] = call.args
    const isChange = enable || disable
    if (enable && disable) throw new WrongUsage('Only one of -enable or -disable may be provided')
    if (!enable && reason !== '') throw new WrongUsage('Reason may only be provided with -enable')
    if (!isChange && service !== '') throw new WrongUsage('Service requires either -enable or -disable')
    if (!isChange && stateText.includes(word)) {
      throw new WrongUsage(`"${word}" is not a valid argument; use -enable or -disable, or "maint on" or "maint off"`)
    }
    if (!(await isOwnNode(call))) return 1
    if (!(await confirmedForAll(call, ['service'], 'this applies to the whole node'))) return 1
    return isChange ? maintain(call, enable, service) : show(call)
  },
})

export const maintOn = stateCommand(true)
export const maintOff = stateCommand(false)

function stateCommand(enable: boolean): Command<'node' | 'reason'> {
  const name = enable ? 'maint on' : 'maint off'
  return defineCommand({
    usage: `${name} [options] [SERVICE]`,
    help: `Without SERVICE, the command applies to the agent's whole node. SERVICE is the ID of a service on that node.
You can use the service name instead if the node has only one instance of the service.

    $ registry ${name}${enable ? ' -reason="new disk"' : ''}
    $ registry ${name} web`,
    errorPrefix,
    flags: enable ? [nodeFlag, reasonFlag] : [nodeFlag],
    async run(call) {
      const [service] = call.args
      if (call.args.length > 1) return tooManyArguments(call, '0 or 1')
      if (service === '') {
        throw new WrongUsage(
          'SERVICE is empty; specify a service ID or name, or omit the argument to select the whole node',
        )
      }
      if (!(await isOwnNode(call))) return 1
      if (service === undefined) return maintain(call, enable, '')
      const ids = localServiceIds((await call.client.agent.services()).value, service)
      if (ids.length === 1) return maintain(call, enable, ids[0]!)
      call.err(`Error: ${serviceError(service, ids)}`)
      return 1
    },
  })
}

/** @param service an id; '' for the whole node */
async function maintain(call: InvocationWith<[typeof reasonFlag]>, enable: boolean, service: string): Promise<number> {
  const { client, calledAs, flags, out, err } = call
  if (enable && service === '' && calledAs === 'registry') await reportLostServices(call)
  const step = `${enable ? 'enabling' : 'disabling'} ${service === '' ? 'node' : 'service'} maintenance`
  const { agent } = client
  const reason = flags.reason ?? ''
  await during(
    `Error ${step}`,
    service === '' ? agent.maintain(enable, reason) : agent.maintainService(service, enable, reason),
  )
  const state = `maintenance is now ${enable ? 'enabled' : 'disabled'}`
  out(service === '' ? `Node ${state}` : `Service ${state} for "${service}"`)
  if (enable && reason !== '' && calledAs === 'registry') {
    const checks = Object.values((await agent.checks().catch(() => undefined))?.value ?? {})
    const found = checks.find(({ CheckID, ServiceID }) => isMaintenance(CheckID) && ServiceID === service)
    if (found !== undefined && found.Notes !== reason) {
      err(`Warning: maintenance mode was already enabled, so the existing reason is kept: ${found.Notes}`)
      err('To change the reason, run "maint off" and then "maint on".')
    }
  }
  return 0
}

/** Prints the effect on services to stderr: scripts read stdout. Vote and locks stay. Consul does not tell. */
async function reportLostServices({ client, err, style }: Invocation): Promise<void> {
  const found = await client.operator.whatIf().catch(() => undefined)
  if (found === undefined || found.ResultsFilteredByACLs) return
  const Consequences = found.Consequences.filter(({ Topic }) => Topic === 'hosts' || Topic === 'services')
  for (const line of whatIfLines({ ...found, Consequences }, style.err)) err(line)
}

/** Whether the agent that is asked is the one of `-node`. Otherwise shows how to reach the other one. */
async function isOwnNode({ client, calledAs, flags, err }: InvocationWith<[typeof nodeFlag]>): Promise<boolean> {
  const wanted = flags.node
  if (wanted === undefined) return true
  const isWanted = (name: string) => name.toLowerCase() === wanted.toLowerCase()
  const [self, members] = await Promise.all([client.agent.self(), client.agent.members()])
  const { NodeName } = self.value.Config
  if (isWanted(NodeName)) return true
  const there = members.value.find(({ Name }) => isWanted(Name))
  if (there === undefined) err(`Error: node "${wanted}" was not found; run "${calledAs} members" to list the nodes`)
  else {
    const address = addressText({ host: there.Addr, port: 8500 })
    err(
      `Error: the agent on ${NodeName} cannot change maintenance mode for ${there.Name}. Run the command on ${there.Name}, or add`,
    )
    err(`-http-addr=${address} if that agent's HTTP API listens on this address.`)
  }
  return false
}

async function show(call: FormatInvocation): Promise<number> {
  const { client, calledAs, out } = call
  const { value } = await client.agent.checks()
  const found = Object.values(value).filter(({ CheckID }) => isMaintenance(CheckID))
  if (printedAsJson(call, found)) return 0
  if (found.length === 0 && calledAs === 'registry') {
    call.reportEmpty('Nothing is in maintenance mode on this host. Run "registry status" to check all hosts.')
  }
  for (const { CheckID, Node, ServiceID, Notes } of found) {
    out(CheckID === nodeMaintenanceId ? ['Node:', `  Name:   ${Node}`] : ['Service:', `  ID:     ${ServiceID}`])
    out([`  Reason: ${Notes}`, ''])
  }
  return 0
}
