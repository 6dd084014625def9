/** The compiler checks this file: `tsc` fails if a line below `@ts-expect-error` compiles. */
import assert from 'node:assert/strict'
import { durationFlag } from '../client/node/command-timing.ts'
import { keyValueFlag } from '../formats/key-value-flags.ts'
import { booleanFlag, listFlag, stringFlag } from '../formats/typed-flags.ts'
import { defineCommand } from './command.ts'
import type { FlagName } from './command-table.ts'
import { confirmedForAll, confirmedOrYes } from './confirmation.ts'
import { printedAsJson } from './format-flag.ts'
import { requiredFlag } from './required-flag.ts'

describe('defineCommand', () => {
  it('infers the names and types of flags from the table', () => {
    const command = defineCommand({
      usage: 'example',
      flags: [
        booleanFlag('dry-run', ''),
        stringFlag('name', 'text', ''),
        stringFlag('wait', 'duration', '', { default: '2s' }),
        listFlag('meta', 'key=value', ''),
      ],
      async run(call) {
        const { flags, isGiven } = call
        flags satisfies { 'dry-run': boolean; name: string | undefined; wait: string; meta: string[] }
        flags.token satisfies string | undefined
        // @ts-expect-error: mistyped name
        flags.dryrun
        // @ts-expect-error: mistyped name
        isGiven('nmae')
        // @ts-expect-error: mistyped name
        requiredFlag(call, 'nmae')
        // @ts-expect-error: mistyped name
        durationFlag(flags, 'wiat')
        // @ts-expect-error: mistyped name
        keyValueFlag(flags, 'mtea')
        // @ts-expect-error: mistyped name
        await confirmedForAll(call, ['name', 'nmae'], '')
        // @ts-expect-error: the flag has no default
        flags.name satisfies string
        // @ts-expect-error: the flag is not a list
        keyValueFlag(flags, 'name')
        // @ts-expect-error: the command has no -format
        printedAsJson(call, {})
        // @ts-expect-error: the command has no -yes
        await confirmedOrYes(call, '')
        // @ts-expect-error: the flag is a boolean
        return flags['dry-run'] === 'true' ? 0 : 1
      },
    })
    assert.deepEqual(
      command.flags.map(({ name }) => name),
      ['dry-run', 'name', 'wait', 'meta'],
    )
  })
})

defineCommand({
  usage: 'offline',
  offline: true,
  flags: [],
  // @ts-expect-error: an offline command has no connection flags
  run: async ({ flags }) => (flags.token ? 0 : 1),
})

'append-policy-id' satisfies FlagName
// @ts-expect-error: no command has this flag, so completion cannot name it
'append-polcy-id' satisfies FlagName
