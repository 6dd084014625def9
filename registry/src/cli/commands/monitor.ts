/** `monitor`: shows the last lines of the agent's log, and follows it until a signal or the end of the agent. */
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { defineCommand, WrongUsage } from '../command.ts'

export const monitor = defineCommand({
  usage: 'monitor [options]',
  takesNoArguments: true,
  help: `Prints the most recent log lines, then follows the log until you interrupt the command.

    $ registry monitor
    $ registry monitor -tail=200 -log-level=warn -f=false`,
  errorPrefix: 'Error starting monitor',
  flags: [
    booleanFlag('f', 'Follow the log. Default: true.', { default: true }),
    stringFlag('log-level', 'level', 'Minimum log level: trace, debug, info, warn or err. Default: info.', {
      default: 'INFO',
    }),
    booleanFlag('log-json', 'Print each log line as JSON.'),
    stringFlag(
      'tail',
      'number',
      'Number of recent lines to print first. The agent keeps up to 500. Default: 20, or 0 if the program file is named consul.',
    ),
  ],
  async run({ client, calledAs, flags, out, writeBytes }) {
    const tail = flags.tail ?? (calledAs === 'consul' ? '0' : '20')
    if (!/^\d{1,9}$/.test(tail)) throw new WrongUsage(`-tail: expected a number of lines, received "${tail}"`)
    const interrupted = new AbortController()
    const interrupt = () => interrupted.abort()
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, interrupt)
    const lines = client.agent.monitor({
      level: flags['log-level'],
      json: flags['log-json'],
      ...(tail === '0' ? {} : { tail: Number(tail) }),
      ...(flags.f ? {} : { follow: false }),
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
    if (!flags.f) return 0
    out(['', 'Remote side ended the monitor! This usually means that the', 'remote side has exited or crashed.'])
    return 1
  },
})
