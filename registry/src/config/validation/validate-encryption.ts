/** Encryption of gossip. */

import { parseKey } from '../../agent/encryption/keyring.ts'
import type { BadRequest } from '../../errors.ts'
import { typedText } from '../../formats/typed-values.ts'
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'

export function validateEncryption({ text, isTrue }: OptionReader, errors: string[]): AgentConfig['encrypt'] {
  return {
    key: encryptKey(text('encrypt'), errors),
    verifyIncoming: isTrue('encrypt_verify_incoming'),
    verifyOutgoing: isTrue('encrypt_verify_outgoing'),
    keepFile: !isTrue('disable_keyring_file'),
  }
}

/** Ignores blanks, a byte-order mark and quotes around the key, which files and shells leave there. */
function encryptKey(given: string, errors: string[]): string | undefined {
  const key = typedText(given)
  if (key === '') return undefined
  try {
    return parseKey(key).text
  } catch (error) {
    const { message } = error as BadRequest
    const [, byte] = /input byte (\d+)$/.exec(message) ?? []
    const found = byte === undefined ? undefined : key[Number(byte)]
    const where = found === undefined || /[A-Za-z0-9+/=]/.test(found) ? '' : ` (found ${JSON.stringify(found)})`
    const remedy = key.startsWith('@')
      ? `pass the contents of the file instead: -encrypt "$(cat ${key.slice(1)})"`
      : /^([A-Za-z\d+/]{22}|[A-Za-z\d+/]{43})$/.test(key)
        ? 'the trailing "=" is missing'
        : 'generate a key with "registry keygen"'
    errors.push(`encrypt has invalid key: ${message}${where}; ${remedy}`)
    return undefined
  }
}
