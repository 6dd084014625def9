/**
 * `kv edit`: lets the user change a value, or a tree of keys as text, in an editor. Writes only what was changed, and
 * only where nobody else has changed it meanwhile; else the user's text is kept.
 */
import type { KvPairShape } from '../../api/shapes.ts'
import type { Client } from '../../client/client.ts'
import { datacenterFlag } from '../../client/node/connection-flags.ts'
import { fitsInPath } from '../../client/path.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { decodeTextFile } from '../../lib/text-file.ts'
import { defineCommand, type Invocation, RemediableError, tooManyArguments, WrongUsage } from '../command.ts'
import { EditedFile } from '../edited-file.ts'
import { changeText, guarded, isRemoval, type KeyChange, keyChanges } from './shared/key-changes.ts'
import { keyText, keyTextRules, parseKeyText } from './shared/key-text.ts'
import { isConflict, writeKeys } from './shared/key-writes.ts'
import { keyNamedBy, keyTree, transactOnKey } from './shared/unaddressable-keys.ts'

export const kvEdit = defineCommand({
  usage: 'kv edit [options] KEY | PREFIX/',
  help: `Uses the editor that is set in VISUAL or EDITOR. If the argument ends with a slash, all keys under that prefix
open in one file, where you can change, add or remove keys.

If someone else changes a key while you are editing, their change is not overwritten, and your edits are kept in a file.

    $ registry kv edit site/motd
    $ registry kv edit site/
    $ EDITOR="code --wait" registry kv edit site/`,
  errorPrefix: 'Error! Failed editing',
  flags: [datacenterFlag],
  async run(call) {
    const { client, args, err, prompt } = call
    const [name] = args
    if (name === undefined) throw new WrongUsage('Error! Missing KEY argument')
    if (args.length > 1) tooManyArguments(call, '1', 'Error! ')
    if (prompt === undefined) {
      err(
        'Error! Editing requires a terminal. In a script, use "kv put -cas" to write one key or "kv import" to write several.',
      )
      return 1
    }
    const key = await keyNamedBy(call, name, { isPrefix: name.endsWith('/') })
    const isTree = key === '' || key.endsWith('/')
    const document = isTree ? treeDocument(key, await keyTree(client, key)) : await valueAt(client, key)
    const file = await EditedFile.create(document.fileName, document.content)
    let isDone = false
    try {
      isDone = await edit(call, document, file)
      return isDone ? 0 : 1
    } finally {
      if (isDone || (await file.read().catch(() => document.content)).equals(document.content)) await file.remove()
      else {
        err(`Your edits are saved in ${file.path}`)
        const again = isTree ? `kv import -dry-run @${file.path}` : `kv put ${shellWord(key)} @${file.path}`
        err(`Run "${call.calledAs} ${again}" to ${isTree ? 'compare them with the stored keys' : 'write them anyway'}.`)
      }
    }
  },
})

/** @throws RemediableError for a folder without its slash */
async function valueAt(client: Client, key: string): Promise<KeyDocument> {
  const pair = fitsInPath(key) ? (await client.kv.get(key)).value : await transactOnKey(client, key)
  if (pair === undefined && (await client.kv.keys(`${key}/`, '/')).value.length > 0) {
    throw new RemediableError(
      `Error! No key exists at: ${key}`,
      `To edit the keys under this prefix, add a slash: kv edit ${shellWord(`${key}/`)}`,
    )
  }
  return valueDocument(key, pair)
}

/** The content that is edited. */
interface KeyDocument {
  fileName: string
  content: Buffer
  changes: (edited: Buffer) => KeyChange[] | { errors: string[] }
}

function valueDocument(key: string, before: KvPairShape | undefined): KeyDocument {
  const content = Buffer.from(before?.Value ?? '', 'base64')
  return {
    fileName: key.slice(key.lastIndexOf('/') + 1),
    content,
    changes(edited) {
      // Editors end the last line, also where the value does not.
      const isLineEndAdded = content.at(-1) !== lineEnd && edited.at(-1) === lineEnd
      const value = (isLineEndAdded ? edited.subarray(0, -1) : edited).toString('base64')
      const after = { Verb: 'set', Key: key, Value: value, Flags: before?.Flags ?? '0' } as const
      return keyChanges(before === undefined ? [] : [before], [after])
    },
  }
}

const lineEnd = 10

function treeDocument(prefix: string, present: readonly KvPairShape[]): KeyDocument {
  const title = `# ${prefix === '' ? 'All keys' : `Keys under ${JSON.stringify(prefix)}`}. Remove a line to delete its key.\n`
  return {
    fileName: `${prefix.split('/').at(-2) ?? 'keys'}.txt`,
    content: Buffer.from(title + keyTextRules + keyText(present)),
    changes(edited) {
      const { operations, errors } = parseKeyText(decodeTextFile(edited))
      for (const { Key } of operations) if (!Key.startsWith(prefix)) errors.push(`${Key} is not under ${prefix}`)
      return errors.length > 0 ? { errors } : keyChanges(present, operations)
    },
  }
}

/** @returns whether the user's text is no longer needed */
async function edit(call: Invocation, document: KeyDocument, file: EditedFile): Promise<boolean> {
  const { out, err } = call
  const asks = async (question: string) =>
    (await call.prompt?.(`${question} Type "yes" to continue: `))?.trim() === 'yes'
  for (;;) {
    const failure = await file.edit()
    if (failure !== undefined) {
      err(`Error! Nothing was written: the editor ${failure}`)
      return false
    }
    const edited = await file.read()
    const changes = edited.equals(document.content) ? [] : document.changes(edited)
    if (!('errors' in changes)) {
      if (changes.length === 0) out('Nothing was changed.')
      else for (const change of changes) out(changeText(change))
      const removals = changes.filter(isRemoval).length
      if (removals > 0 && !(await asks(`This deletes ${removals === 1 ? 'a key' : `${removals} keys`}.`))) {
        err('Nothing was written.')
        return false
      }
      return changes.length === 0 || write(call, changes)
    }
    for (const error of changes.errors) err(error)
    if (!(await asks('Nothing has been written yet. Reopen the editor?'))) return false
  }
}

async function write({ client, out, err, progress }: Invocation, changes: readonly KeyChange[]): Promise<boolean> {
  let written = 0
  const failures = await progress('Writing', { unit: 'keys', total: changes.length }, ({ add }) =>
    writeKeys(client, changes.map(guarded), {
      // In one transaction if they fit, and never beyond a conflict.
      parallel: 1,
      onWritten({ length }) {
        add(length)
        written += length
      },
    }),
  )
  for (const failure of failures) {
    const { key, reason } = failure
    err(
      `Error! Failed writing ${key}: ${isConflict(failure) ? 'someone else changed the key while you were editing' : reason}`,
    )
  }
  if (failures.length === 0) out(`Success! Keys written: ${written}`)
  else err(written === 0 ? 'Nothing was written.' : `Only ${written} of ${changes.length} changes were written.`)
  return failures.length === 0
}
