/** `snapshot save`: writes the state of the cluster to a file. */
import { extname } from 'node:path'
import { datacenterFlag, staleFlag } from '../../client/node/connection-flags.ts'
import { isStandardOutput, writeUserFile } from '../../client/node/user-file.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { type ArchiveMeta, readArchive } from '../../http/endpoints/snapshot/archive.ts'
import { compression } from '../../io/node-compression.ts'
import { sizeText } from '../../lib/size-text.ts'
import { defineCommand, type Invocation, WrongUsage } from '../command.ts'
import { containerAdvice } from '../container-advice.ts'
import { fileArgument } from './shared/snapshot-file.ts'

export const saveSnapshot = defineCommand({
  usage: 'snapshot save [options] FILE',
  help: `An existing FILE is replaced only after the snapshot has been verified, and keeps its mode, owner and symbolic links. Use "-"
to write the snapshot to standard output. Do not redirect the output to your last backup: the shell empties the file first.

    $ registry snapshot save backup.snap
    $ registry snapshot save - | ssh backups 'cat >backup-$(date +%s).snap'`,
  errorPrefix: 'Error saving snapshot',
  flags: [
    stringFlag(
      'append-filename',
      'version,dc,node,status',
      'Add these details about the agent to the file name, as in backup-1.14.11-dc1-host1-leader.snap.',
    ),
    datacenterFlag,
    staleFlag,
  ],
  async run({ client, calledAs, flags, args, out, err, writeBytes, progress, isInContainer }) {
    const named = fileArgument(args)
    const file = await withFacts((await isStandardOutput(named)) ? '-' : named, flags, { client, err })
    if (file === '-' && process.stdout.isTTY) {
      throw new Error('cannot write a snapshot to a terminal; redirect the output to a file or a pipe')
    }
    const begun = performance.now()
    let size = 0
    const { Index } = await progress('Saving', {}, ({ add }) => {
      const pieces = sized(client.snapshot.save(), (length) => {
        size += length
        add(length)
      })
      // The reader already has the bytes; the exit code reports an invalid snapshot.
      return file === '-' ? readArchive(copiedTo(pieces, writeBytes), compression) : savedAs(file, pieces, err)
    })
    const say = file === '-' ? err : out
    say(`Saved and verified snapshot to index ${Index}`)
    if (calledAs !== 'consul') err(`${sizeText(size)} in ${((performance.now() - begun) / 1_000).toFixed(1)} s`)
    if (file !== '-' && (await isInContainer?.())) err(containerAdvice(calledAs, 'snapshot save'))
    return 0
  },
})

/** The file name for `-append-filename`. As in Consul, the order of the facts is fixed. */
async function withFacts(
  file: string,
  flags: Record<'append-filename' | 'datacenter', string | undefined>,
  { client, err }: Pick<Invocation, 'client' | 'err'>,
): Promise<string> {
  const wanted = (flags['append-filename'] ?? '')
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '')
  if (wanted.length === 0) return file
  if (file === '-') throw new WrongUsage('-append-filename: expected a file name, received "-"')
  const { Config, Stats } = (await client.agent.self()).value
  const facts = {
    version: Config.Version,
    dc: flags.datacenter || Config.Datacenter,
    node: Config.NodeName,
    status: Stats.consul?.leader === 'true' ? 'leader' : 'follower',
  }
  for (const word of wanted.filter((each) => !Object.hasOwn(facts, each))) {
    err(`Warning: -append-filename: expected ${Object.keys(facts).join(', ')}, received "${word}"; ignoring it`)
  }
  // The name of a node must not lead to another folder.
  const added = Object.entries(facts).map(([name, fact]) =>
    wanted.includes(name) ? `-${fact.replaceAll(/[/\\]/g, '_')}` : '',
  )
  const extension = extname(file)
  return file.slice(0, file.length - extension.length) + added.join('') + extension
}

async function savedAs(file: string, pieces: AsyncIterable<Uint8Array>, warn: Invocation['err']): Promise<ArchiveMeta> {
  let meta: ArchiveMeta | undefined
  const verify = async (content: AsyncIterable<Uint8Array>) => {
    meta = await verified(content)
  }
  await writeUserFile(file, pieces, { verify, warn, isBackup: true })
  return meta as ArchiveMeta
}

async function* sized(pieces: AsyncIterable<Uint8Array>, add: (length: number) => void): AsyncGenerator<Uint8Array> {
  for await (const piece of pieces) {
    add(piece.length)
    yield piece
  }
}

/** Copies the pieces to standard output, at the pace of its reader. */
async function* copiedTo(pieces: AsyncIterable<Uint8Array>, raw: Invocation['writeBytes']): AsyncGenerator<Uint8Array> {
  for await (const piece of pieces) {
    await raw(piece)
    yield piece
  }
}

async function verified(content: AsyncIterable<Uint8Array>): Promise<ArchiveMeta> {
  try {
    return await readArchive(content, compression)
  } catch (cause) {
    throw new Error(`the downloaded snapshot failed verification: ${(cause as Error).message}`, { cause })
  }
}
