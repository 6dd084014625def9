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

const reasonFlag = stringFlag('reason', 'text', 'For those who wonder.')
const nodeFlag = stringFlag(
  'node',
  'name',
  'The node that is meant. An agent only does this for its own; for another one the command is shown.',
)

/** Arguments that the user expects to change something. Any other, such as `status`, shows what is in maintenance. */
const stateText: readonly string[] = ['enable', 'disable']

export const maint = defineCommand({
  usage: 'maint [-enable | -disable] [options]',
  takesNoArguments: true,
  help: `Nobody is sent to what is in maintenance; it stays registered. Without -enable or -disable, shows what is. "maint on" and
"maint off" do the same.

    $ registry maint on -reason="new disk"
    $ registry maint on web
    $ registry maint off`,
  errorPrefix,
  flags: [
    formatFlag,
    booleanFlag('disable', 'End it.'),
    booleanFlag('enable', 'Begin it.'),
    nodeFlag,
    { ...reasonFlag, help: 'For those who wonder; with -enable.' },
    stringFlag('service', 'id', 'Only this service of the agent, by id.'),
  ],
  async run(call) {
    const { enable, disable, reason = '', service = '' } = call.flags
    const [word = ''] = call.args
    const isChange = enable || disable
    if (enable && disable) throw new WrongUsage('Only one of -enable or -disable may be provided')
    if (!enable && reason !== '') throw new WrongUsage('Reason may only be provided with -enable')
    if (!isChange && service !== '') throw new WrongUsage('Service requires either -enable or -disable')
    if (!isChange && stateText.includes(word)) {
      throw new WrongUsage(`"${word}" does nothing: expected -enable or -disable, or "maint on"`)
    }
    if (!(await isOwnNode(call))) return 1
    if (!(await confirmedForAll(call, ['service'], 'this is for the whole node'))) return 1
    return isChange ? maintain(call, enable, service) : show(call)
  },
})

export const maintOn = stateCommand(true)
export const maintOff = stateCommand(false)

function stateCommand(enable: boolean): Command<'node' | 'reason'> {
  const name = enable ? 'maint on' : 'maint off'
  return defineCommand({
    usage: `${name} [options] [SERVICE]`,
    help: `For the node of the agent, or only for one of its services, which is named by its id. The name will do when it has one instance
there.

    $ registry ${name}${enable ? ' -reason="new disk"' : ''}
    $ registry ${name} web`,
    errorPrefix,
    flags: enable ? [nodeFlag, reasonFlag] : [nodeFlag],
    async run(call) {
      const [service] = call.args
      if (call.args.length > 1) return tooManyArguments(call, '0 or 1')
      if (service === '') {
        throw new WrongUsage('SERVICE is empty: expected an id or a name, or no argument for the whole node')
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
      err(`Warning: it was in maintenance already, and the reason stays: ${found.Notes}`)
      err('"maint off" and "maint on" give it another one.')
    }
  }
  return 0
}

/** Prints the effect on services to stderr: scripts read stdout. Vote and locks stay. Older agents do not tell. */
async function reportLostServices({ client, err, style }: Invocation): Promise<void> {
  const found = await client.operator.whatIf().catch(() => undefined)
  if (found === undefined || found.ResultsFilteredByACLs) return
  const Consequences = found.Consequences.filter(({ Topic }) => Topic === 'services')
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
  if (there === undefined) err(`Error: there is no node "${wanted}"; "${calledAs} members" lists them`)
  else {
    const address = addressText({ host: there.Addr, port: 8500 })
    err(`Error: this is the agent of ${NodeName}, and ${there.Name} has its own: run the command there, or with`)
    err(`-http-addr=${address} if its HTTP API listens there`)
  }
  return false
}

async function show(call: FormatInvocation): Promise<number> {
  const { client, calledAs, out, err } = call
  const { value } = await client.agent.checks()
  const found = Object.values(value).filter(({ CheckID }) => isMaintenance(CheckID))
  if (printedAsJson(call, found)) return 0
  if (found.length === 0 && calledAs === 'registry') {
    err('Nothing is in maintenance on this host. "registry status" shows that of all hosts.')
  }
  for (const { CheckID, Node, ServiceID, Notes } of found) {
    out(CheckID === nodeMaintenanceId ? `Node:\n  Name:   ${Node}` : `Service:\n  ID:     ${ServiceID}`)
    out(`  Reason: ${Notes}\n`)
  }
  return 0
}
