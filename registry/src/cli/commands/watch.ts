/** `watch`: shows a state of the agent, or runs a program each time it changes. */

import { datacenterFlag, staleFlag } from '../../client/node/agent-connection.ts'
import { interruptSignal, timing } from '../../client/node/command-timing.ts'
import { watch as follow, type WatchResult } from '../../client/watch.ts'
import { watchTarget } from '../../client/watch-target.ts'
import { typedTruth } from '../../formats/typed-values.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { Child } from '../child-process.ts'
import { type Command, type Invocation, WrongUsage } from '../command.ts'

export const watch: Command = {
  usage: 'watch [options] [CHILD…]',
  help: `Without a child the present state is shown as JSON. With one, it is run at once and after each change: it reads the
state from its standard input, and finds its index in CONSUL_INDEX. While it runs nothing else is started; then it gets
the newest state. An agent that goes away is waited for. A child that fails ends the watch.

    $ registry watch -type=key -key=site/config ./render.sh
    $ registry watch -type=service -service=web -passingonly=true
    $ registry watch -type=event -name=deploy ./deploy.sh`,
  errorPrefix: 'Error querying Consul agent',
  flags: [
    {
      name: 'type',
      takes: 'value',
      help: 'key, keyprefix, services, nodes, service, checks, event or agent_service.',
    },
    { name: 'key', takes: 'value', help: 'The key; for key.' },
    { name: 'prefix', takes: 'value', help: 'What the keys begin with; for keyprefix.' },
    {
      name: 'service',
      takes: 'value',
      value: 'name',
      help: 'The service; for service and checks, and its id for agent_service.',
    },
    { name: 'tag', takes: 'value', help: 'Only instances with it; for service. May be repeated.' },
    { name: 'passingonly', takes: 'value', value: 'true|false', help: 'Only healthy instances; for service.' },
    { name: 'state', takes: 'value', help: 'passing, warning, critical or any; for checks.' },
    { name: 'name', takes: 'value', help: 'Only events of that name; for event.' },
    {
      name: 'filter',
      takes: 'value',
      value: 'expression',
      help: 'Only rows that match it; for services, nodes, service and checks.',
    },
    { name: 'shell', takes: 'nothing', help: 'Run the child through a shell, $SHELL or /bin/sh. Default: true.' },
    datacenterFlag,
    staleFlag,
  ],
  async run({ client, calledAs, flagValues, allValues, args, out, err }: Invocation) {
    const only = flagValues.get('passingonly') ?? ''
    if (only !== '' && typedTruth(only).value === undefined)
      throw new WrongUsage(`-passingonly: expected true or false, received "${only}"`)
    const type = flagValues.get('type')
    const parameters = {
      type,
      key: flagValues.get('key'),
      prefix: flagValues.get('prefix'),
      [type === 'agent_service' ? 'service_id' : 'service']: flagValues.get('service'),
      tag: allValues('tag').length === 0 ? undefined : allValues('tag'),
      passingonly: typedTruth(only).value,
      state: flagValues.get('state'),
      name: flagValues.get('name'),
      filter: flagValues.get('filter'),
    }
    let target: ReturnType<typeof watchTarget>
    try {
      target = watchTarget(parameters)
    } catch (error) {
      err((error as Error).message)
      const [word = '', key = 'KEY'] = args
      if (type === undefined && word === 'key') {
        err(
          `"${calledAs} kv get -watch ${shellWord(key)}" shows the value and each new one; here it is -type=key -key=${shellWord(key)}`,
        )
      } else if (type === undefined && word !== '') err(`"${word}" is the program to run here; a type is -type=${word}`)
      return 1
    }
    const signal = interruptSignal()
    let child: Child | undefined
    let ending: Promise<void> | undefined
    signal.addEventListener('abort', () => {
      ending = child?.end()
    })
    let reached = false
    const states = follow(client, target, {
      signal,
      pause: (wait) => timing.pause(wait, signal),
      onError: (error, wait) => {
        // Fail at once until the agent has answered: its address may be mistyped.
        if (!reached) throw error
        err(`Watch errored: ${error.message}; again in ${wait / 1000}s`)
      },
    })
    for await (const seen of states) {
      reached = true
      if (args.length === 0) {
        out(JSON.stringify(seen.value, null, 4))
        return 0
      }
      child = handler(args, seen, flagValues.get('shell') !== 'false')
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
  },
}

function handler(words: readonly string[], { index, value }: WatchResult, shell: boolean): Child {
  return new Child(words, { shell, environment: { CONSUL_INDEX: index }, input: `${JSON.stringify(value)}\n` })
}
