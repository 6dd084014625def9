/** `keygen`: a new key for gossip encryption. */
import { randomBytes } from 'node:crypto'
import { defineCommand } from '../command.ts'

const keyBytes = 32

export const keygen = defineCommand({
  usage: 'keygen',
  takesNoArguments: true,
  help: `Configure the same gossip encryption key on every agent in the cluster.

    $ registry keygen`,
  offline: true,
  flags: [],
  async run({ out }) {
    out(randomBytes(keyBytes).toString('base64'))
    return 0
  },
})
