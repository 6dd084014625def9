/**
 * Turns on the encryption of gossip while the agent runs. In a running pool this takes three steps, each at all agents
 * before the next one: the key with both rules off, then `verifyOutgoing`, then `verifyIncoming`.
 */
import type { Io } from '../../io/io.ts'
import type { AgentOptions } from '../agent-options.ts'
import type { EncryptedChannel, EncryptionRules } from './encrypted-channel.ts'
import { type Keyrings, openKeyrings } from './keyring-file.ts'

export class GossipEncryption {
  readonly #io: Io
  readonly #agent: Pick<AgentOptions, 'server' | 'encrypt'>
  readonly #keyrings: Keyrings
  readonly #channels: { readonly lan: EncryptedChannel; readonly wan: EncryptedChannel | undefined }

  constructor(
    io: Io,
    agent: Pick<AgentOptions, 'server' | 'encrypt'>,
    keyrings: Keyrings,
    channels: { readonly lan: EncryptedChannel; readonly wan: EncryptedChannel | undefined },
  ) {
    this.#io = io
    this.#agent = agent
    this.#keyrings = keyrings
    this.#channels = channels
  }

  /**
   * Resolves when the rules are in effect. @param key base64; for pools without a keyring, which is stored first. Others keep theirs
   * @throws BadRequest for an invalid key, or the disk's error; then nothing has changed
   */
  async change(key: string, rules: EncryptionRules): Promise<void> {
    const { server, encrypt } = this.#agent
    const opened =
      this.#keyrings.lan === undefined
        ? await openKeyrings(this.#io, { server, encrypt: { ...encrypt, key } })
        : this.#keyrings
    for (const pool of ['lan', 'wan'] as const) {
      this.#keyrings[pool] = opened[pool]
      this.#channels[pool]?.protect(this.#keyrings[pool]?.keyring, rules)
    }
  }
}
