/** `watch`: shows a state of the agent, or runs a program each time it changes. */

import { interruptSignal, timing } from '../../client/node/command-timing.ts'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { watch as follow, type WatchResult } from '../../client/watch.ts'
import { watchTarget } from '../../client/watch-target.ts'
import { booleanFlag, listFlag, stringFlag } from '../../formats/typed-flags.ts'
import { typedTruth } from '../../formats/typed-values.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { Child } from '../child-process.ts'
import { defineCommand, type Invocation, type InvocationWith, WrongUsage } from '../command.ts'

const watchFlags = [
  stringFlag(
    'type',
    'value',
    'What to watch: key, keyprefix, services, nodes, service, checks, event or agent_service.',
  ),
  stringFlag('key', 'value', 'Key to watch. For -type=key.'),
  stringFlag('prefix', 'value', 'Key prefix to watch. For -type=keyprefix.'),
  stringFlag(
    'service',
    'name',
    'Service name for -type=service and -type=checks, or service ID for -type=agent_service.',
  ),
  listFlag('tag', 'value', 'Include only instances with this tag. For -type=service. Can be repeated.'),
  stringFlag('passingonly', 'true|false', 'Include only healthy instances. For -type=service.'),
  stringFlag('state', 'value', 'Check state to watch: passing, warning, critical or any. For -type=checks.'),
  stringFlag('name', 'value', 'Include only events with this name. For -type=event.'),
  stringFlag(
    'filter',
    'expression',
    'Include only results that match this filter expression. For the types services, nodes, service and checks.',
  ),
  booleanFlag('shell', 'Run the command in a shell ($SHELL or /bin/sh). Default: true.', { default: true }),
  datacenterFlag,
  staleFlag,
]

export const watch = defineCommand({
  usage: 'watch [options] [CHILD…]',
  help: `Without CHILD, prints the current state as JSON and exits. With CHILD, runs that command immediately and again
after each change. The child receives the state on standard input and its index in CONSUL_INDEX.

Only one child runs at a time. If the state changes while a child is running, the next child receives the latest state.
If the agent goes down, the watch waits for it to return. If the child fails, the watch exits.

    $ registry watch -type=key -key=site/config ./render.sh
    $ registry watch -type=service -service=web -passingonly=true
    $ registry watch -type=event -name=deploy ./deploy.sh`,
  errorPrefix: 'Error querying Consul agent',
  flags: watchFlags,
  async run(call) {
    const { client, args, outJson, err } = call
    const target = targetOf(call)
    if (target === undefined) return 1
    const signal = interruptSignal()
    const states = statesOf({ client, err }, target, signal)
    if (args.length > 0) return runHandlers(call, states, signal)
    for await (const { value } of states) {
      outJson(JSON.stringify(value, null, 4))
      break
    }
    return 0
  },
})

type WatchInvocation = InvocationWith<typeof watchFlags>
type Target = ReturnType<typeof watchTarget>

/** Prints an error and returns undefined if the flags select no target. */
function targetOf({ calledAs, flags, args, err }: WatchInvocation): Target | undefined {
  const { type, key, prefix, state, name, filter, passingonly: text = '' } = flags
  const passingonly = typedTruth(text).value
  if (text !== '' && passingonly === undefined)
    throw new WrongUsage(`-passingonly: expected true or false, received "${text}"`)
  const service = { [type === 'agent_service' ? 'service_id' : 'service']: flags.service }
  const tag = flags.tag.length === 0 ? undefined : flags.tag
  try {
    return watchTarget({ type, key, prefix, ...service, tag, passingonly, state, name, filter })
  } catch (error) {
    err((error as Error).message)
    if (type === undefined && args[0]) err(missingTypeAdvice(args, calledAs))
    return undefined
  }
}

function missingTypeAdvice([word, key = 'KEY']: readonly string[], calledAs: string): string {
  if (word !== 'key') return `"${word}" was interpreted as the command to run; to set the watch type, use -type=${word}`
  return `To watch a key, use -type=key -key=${shellWord(key)}. To print each new value, run "${calledAs} kv get -watch ${shellWord(key)}".`
}

/** Retries failed requests only after the first response: the agent's address may be mistyped. */
async function* statesOf(
  { client, err }: Pick<Invocation, 'client' | 'err'>,
  target: Target,
  signal: AbortSignal,
): AsyncGenerator<WatchResult> {
  let reached = false
  const onError = (error: Error, wait: number) => {
    if (!reached) throw error
    err(`Watch errored: ${error.message}; retrying in ${wait / 1000}s`)
  }
  for await (const state of follow(client, target, { signal, pause: (wait) => timing.pause(wait, signal), onError })) {
    reached = true
    yield state
  }
}

/** Runs the child once for each state, until the child fails or the signal aborts. */
async function runHandlers(
  { flags, args, err }: WatchInvocation,
  states: AsyncIterable<WatchResult>,
  signal: AbortSignal,
): Promise<number> {
  let child: Child | undefined
  let ending: Promise<void> | undefined
  signal.addEventListener('abort', () => {
    ending = child?.end()
  })
  for await (const { index, value } of states) {
    const input = `${JSON.stringify(value)}\n`
    child = new Child(args, { shell: flags.shell, environment: { CONSUL_INDEX: index }, input })
    let failure: string | undefined
    try {
      failure = await child.ended
    } catch (error) {
      err(`Error starting handler: ${(error as Error).message}`)
      return 1
    }
    // The system may reuse its pid.
    child = undefined
    if (failure !== undefined && !signal.aborted) {
      err(`Error executing handler: ${failure}`)
      return 1
    }
  }
  await ending
  return 0
}
