/** `exec`: makes agents run a command, in Consul's protocol; `remote-execution.ts` is the agent's side. */
import { buffer } from 'node:stream/consumers'
import { bytesOf, type Client, InvalidName, textOf } from '../../client/client.ts'
import { durationFlag, interruptSignal, timing } from '../../client/node/command-timing.ts'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { isUnsafeInPath } from '../../client/path.ts'
import { RenewedSession } from '../../client/renewed-session.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import type { Millis } from '../../model.ts'
import { defineCommand, type Invocation, WrongUsage } from '../command.ts'
import { confirmedForAll } from '../confirmation.ts'
import { eventFilters, filterError } from './shared/event-filters.ts'

export const exec = defineCommand({
  usage: 'exec [options] COMMAND… | -',
  help: `Only agents with disable_remote_exec = false run the command. Use "-" to read a script from standard input. If
"exec" is interrupted or killed, the agents stop any commands that are still running.

    $ registry exec uptime
    $ registry exec -service=web -wait=10s 'systemctl reload nginx'

Exits with status 0 if the command succeeded on every node that started it, 1 if the job could not be submitted, and 2
if the command failed or timed out on any node.`,
  errorPrefix: 'Error',
  idleFlags: [staleFlag],
  flags: [
    stringFlag('node', 'pattern', 'Run only on nodes whose name matches this regular expression.'),
    stringFlag('service', 'pattern', 'Run only on nodes with a service that matches this regular expression.'),
    stringFlag(
      'tag',
      'pattern',
      'Also require a tag of that service to match this regular expression. Requires -service.',
    ),
    booleanFlag('shell', 'Run the command in a shell on each node. Default: true.', { default: true }),
    stringFlag('wait', 'duration', 'Stop waiting when no node has responded for this long. Default: 2s.', {
      default: '2s',
    }),
    stringFlag(
      'wait-repl',
      'duration',
      'How long to wait for the job to replicate to all servers before notifying the nodes. Default: 200ms.',
      { default: '200ms' },
    ),
    stringFlag('prefix', 'value', 'Key/value prefix under which the job and its output are stored. Default: _rexec.'),
    datacenterFlag,
    booleanFlag('verbose', 'Print progress messages.'),
  ],
  async run(call) {
    const { client, flags, args, out, err, outRaw } = call
    const [first = ''] = args
    if (first === '') throw new WrongUsage('Must specify a command to execute')
    const filters = eventFilters(flags)
    const wait = durationFlag(flags, 'wait')
    const replication = durationFlag(flags, 'wait-repl')
    const error = filterError(filters) ?? [wait, replication].find((each) => typeof each === 'string')
    if (error !== undefined) {
      err(String(error))
      return 1
    }
    if (!(await confirmedForAll(call, ['node', 'service', 'tag'], 'it matches everything'))) return 1
    const prefix = flags.prefix || '_rexec'
    if (isUnsafeInPath(`${prefix}/job`)) throw new InvalidName(prefix)
    const say = flags.verbose ? out : () => {}
    const signal = interruptSignal()
    const what =
      first === '-' && args.length === 1
        ? { Script: (await buffer(process.stdin)).toString('base64') }
        : flags.shell
          ? { Command: args.join(' ') }
          : { Args: args }

    const began = timing.now()
    const session = await RenewedSession.create(client, timing, 'Remote Exec', 'delete')
    say(`Created remote execution session: ${session.id}`)
    const base = `${prefix}/${session.id}/`
    try {
      const job = JSON.stringify({ ...what, Wait: (wait as Millis) * 1e6 })
      if (!(await client.kv.put(`${base}job`, job, { acquire: session.id })))
        throw new Error(`${base}job is locked by another session`)
      say('Uploaded remote execution spec')
      await timing.pause(replication as Millis, signal).catch(() => {})
      const payload = JSON.stringify({ Prefix: prefix, Session: session.id })
      const { ID } = await client.event.fire('_rexec', payload, filters)
      say(`Fired remote execution event: ${ID}`)
      const following = { base, wait: wait as Millis, signal }
      const nodes = await follow(client, following, { out, err, outRaw, say })
      const codes = [...nodes.values()].map(({ code }) => code)
      const ended = codes.filter((code) => code !== undefined)
      out(`${ended.length} / ${nodes.size} node(s) completed / acknowledged`)
      if (nodes.size === 0)
        err('No agent ran the command. Only agents with disable_remote_exec = false accept remote commands.')
      say(`Completed in ${((timing.now() - began) / 1000).toFixed(2)} seconds`)
      return codes.some((code) => code !== '0') ? 2 : 0
    } finally {
      // This deletes its keys, too.
      await session.destroy()
      await client.kv.delete(base, { recurse: true })
    }
  },
})

interface FollowOptions {
  base: string
  wait: Millis
  signal: AbortSignal
}

interface NodeOutput {
  /** The exit code; undefined while the program runs. */
  code?: string
  /** An incomplete line. */
  rest: Uint8Array
}

/** Prints the output of nodes until none has sent anything for `wait`. Running programs send a heartbeat twice as often. */
async function follow(
  client: Client,
  { base, wait, signal }: FollowOptions,
  { out, err, outRaw, say }: Pick<Invocation, 'out' | 'err' | 'outRaw'> & { say: (line: string) => void },
): Promise<Map<string, NodeOutput>> {
  const nodes = new Map<string, NodeOutput>()
  const seen = new Set([`${base}job`])
  let index = 0
  let last = timing.now()
  for (;;) {
    const running = [...nodes.values()].some(({ code }) => code === undefined)
    // Consul's agents send a heartbeat only once in `wait`, so allow twice that.
    const left = last + (running ? 2 * wait : wait) - timing.now()
    if (left <= 0 || signal.aborted) return nodes
    let keys: string[]
    try {
      const options = { wait: Math.ceil(left), signal, ...(index === 0 ? {} : { index }) }
      const answer = await client.kv.keys(base, '', options)
      keys = answer.value
      index = answer.index < index ? 0 : answer.index
    } catch (error) {
      if (signal.aborted) return nodes
      throw error
    }
    const fresh = keys.filter((key) => !seen.has(key))
    if (fresh.length > 0) last = timing.now()
    // Output comes before the exit code.
    const ends = fresh.filter((key) => key.endsWith('/exit'))
    for (const key of [...fresh.filter((key) => !ends.includes(key)), ...ends]) {
      seen.add(key)
      const [, node = '', what = ''] = /^(.+?)\/(ack|exit|out\/.*)$/.exec(key.slice(base.length)) ?? []
      if (what === '') continue
      const heard = nodes.get(node) ?? { rest: new Uint8Array() }
      nodes.set(node, heard)
      if (what === 'ack') {
        say(`==> ${node}: acknowledged`)
        continue
      }
      const { value: pair } = await client.kv.get(key)
      if (pair === undefined) continue
      const bytes = what === 'exit' ? new Uint8Array() : bytesOf(pair)
      const { lines, rest } = splitLines(Buffer.concat([heard.rest, bytes]), bytes.length === 0)
      heard.rest = rest
      for (const line of lines) outRaw(`    ${node}: ${line}`)
      if (what === 'exit') {
        heard.code = textOf(pair)
        ;(heard.code === '0' ? out : err)(`==> ${node}: finished with exit code ${heard.code}`)
      } else if (bytes.length === 0) say(`==> ${node}: heartbeat received`)
    }
  }
}

/** Splits off complete lines; with `all`, the last one needs no line end. */
function splitLines(bytes: Buffer, all: boolean): { lines: string[]; rest: Uint8Array } {
  const end = all ? bytes.length : bytes.lastIndexOf(10) + 1
  const text = bytes.subarray(0, end).toString().replace(/\n$/, '')
  return { lines: end === 0 ? [] : text.split('\n'), rest: bytes.subarray(end) }
}
