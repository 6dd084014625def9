/** `monitor`: shows the last lines of the agent's log, and follows it until a signal or the end of the agent. */
import { type Command, type Invocation, WrongUsage } from '../command.ts'

export const monitor: Command = {
  usage: 'monitor [options]',
  takesNoArguments: true,
  help: `The last lines, and then each new one until a signal.

    $ registry monitor
    $ registry monitor -tail=200 -log-level=warn -f=false`,
  errorPrefix: 'Error starting monitor',
  flags: [
    { name: 'f', takes: 'nothing', help: 'Follow the log. Default: true.' },
    { name: 'log-level', takes: 'value', value: 'level', help: 'trace, debug, info, warn or err. Default: info.' },
    { name: 'log-json', takes: 'nothing', help: 'Lines of JSON.' },
    {
      name: 'tail',
      takes: 'value',
      value: 'number',
      help: 'How many lines from before come first; the agent has up to 500. Default: 20, and as "consul" none.',
    },
  ],
  async run({ client, calledAs, flagValues, out, writeBytes }: Invocation) {
    const tail = flagValues.get('tail') ?? (calledAs === 'consul' ? '0' : '20')
    if (!/^\d{1,9}$/.test(tail)) throw new WrongUsage(`-tail: expected a number of lines, received "${tail}"`)
    const isFollowed = flagValues.get('f') !== 'false'
    const interrupted = new AbortController()
    const interrupt = () => interrupted.abort()
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, interrupt)
    const lines = client.agent.monitor({
      level: flagValues.get('log-level') ?? 'INFO',
      json: flagValues.get('log-json') === 'true',
      ...(tail === '0' ? {} : { tail: Number(tail) }),
      ...(isFollowed ? {} : { follow: false }),
      signal: interrupted.signal,
    })
    let began = false
    try {
      for await (const bytes of lines) {
        began = true
        writeBytes(bytes)
      }
    } catch (error) {
      if (interrupted.signal.aborted) return 0
      // The agent was killed, or the connection lost.
      if (!began) throw error
    }
    if (!isFollowed) return 0
    out('\nRemote side ended the monitor! This usually means that the\nremote side has exited or crashed.')
    return 1
  },
}
