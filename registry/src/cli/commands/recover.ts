/**
 * `recover`: makes one server a cluster of its own when a majority is lost for good. Shows the changes to its data directory
 * and asks before it makes them. The agent must be stopped.
 */
import { createInterface } from 'node:readline/promises'
import { openNodeFile } from '../../agent/storage/node-file.ts'
import { BadRequest } from '../../errors.ts'
import { booleanFlag, stringFlag } from '../../formats/typed-flags.ts'
import { addressText, parseAddress } from '../../io/address.ts'
import type { Log } from '../../io/io.ts'
import { openIo } from '../../io/node.ts'
import { describeRecovery, planAlone, recover } from '../../replica/recovery.ts'
import { Store } from '../../store/store.ts'
import { defineCommand, WrongUsage } from '../command.ts'

export const recoverCommand = defineCommand({
  usage: 'recover -data-dir=<path> [options]',
  help: `For when a majority of the servers is lost for good. Stop the agent of this server first. Nothing is changed before you say yes.

    $ registry recover -data-dir=/var/lib/rollcall`,
  offline: true,
  flags: [
    stringFlag('data-dir', 'path', 'The data directory of the server that goes on. Required.'),
    stringFlag(
      'advertise',
      'address',
      'Where others will reach this server, host:port of its server port. Default: as the cluster knew it.',
    ),
    booleanFlag('yes', 'Do it without asking.'),
  ],
  async run({ flags, args }) {
    const dataDir = flags['data-dir']
    const errors = args.map((word) => `unexpected argument: ${word}`)
    if (dataDir === undefined) errors.push('-data-dir is required: the folder the agent keeps its state in')
    if (dataDir === undefined || errors.length > 0) throw new WrongUsage(errors.join('\n'))
    return recoverIn(dataDir, flags.advertise, flags.yes)
  },
})

async function recoverIn(dataDir: string, advertise: string | undefined, agreed: boolean): Promise<number> {
  const log: Log = (level, _area, message) => {
    if (level === 'warn' || level === 'error') console.error(message)
  }
  const io = await openIo({ dataDir, listen: { rpc: undefined, lan: undefined, wan: undefined }, log })
  try {
    await io.disk.lock()
    const nodeFile = await openNodeFile(io, undefined)
    if (nodeFile.isNew) throw new BadRequest(`${dataDir} is not the data directory of any agent`)
    const address = advertise === undefined ? '' : addressText(parseAddress(advertise, 8300))
    const plan = await planAlone(io, nodeFile.id, address)
    console.log('This is what will be done:')
    for (const line of describeRecovery(plan)) console.log(`  - ${line}`)
    if (!agreed && !(await confirmedOnTerminal())) {
      console.log('Nothing was done.')
      return 1
    }
    await recover(io, new Store(), plan)
    await nodeFile.saveCluster(plan.next.cluster, 1)
    await nodeFile.flush()
    console.log('Done. Start the agent as before; then start the others, with their data directories emptied.')
    return 0
  } finally {
    await io.close()
  }
}

async function confirmedOnTerminal(): Promise<boolean> {
  const terminal = createInterface({ input: process.stdin, output: process.stdout })
  const gone = new Promise<string>((resolve) => terminal.once('close', () => resolve('')))
  const answer = await Promise.race([terminal.question('Type "yes" to do it: '), gone])
  terminal.close()
  return answer.trim() === 'yes'
}
