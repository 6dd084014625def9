/**
 * Finds certificates and private keys in PEM text as people save it: with a byte-order mark, in UTF-16, indented, in one line, with
 * `\n` as two characters, or joined without a line end. Each block is returned as OpenSSL reads it. Does not look inside the blocks.
 */
import { decodeTextFile } from '../lib/text-file.ts'

type PemSource = string | Uint8Array

/** The headers are those of an encrypted key (RFC 1421). A block with `#` in it is commented out. */
const block =
  /-----BEGIN ([A-Z\d ]+)-----\s*(?:Proc-Type: *4,ENCRYPTED\s+DEK-Info: *([\w-]+,\w+)\s)?([^#-]*)-----END \1-----/g

/** The PEM blocks whose label matches, each with a final line end. */
export function pemBlocks(source: PemSource, label = /./): string[] {
  return [
    ...textOf(source)
      .replaceAll(/\\[rn]/g, '\n')
      .matchAll(block),
  ]
    .filter(([, name = '']) => label.test(name))
    .map(([, name, cipher, body = '']) => {
      const headers = cipher === undefined ? '' : `Proc-Type: 4,ENCRYPTED\nDEK-Info: ${cipher}\n\n`
      return `-----BEGIN ${name}-----\n${headers}${body.trim().replaceAll(/\s+/g, '\n')}\n-----END ${name}-----\n`
    })
}

export const certificatesIn = (source: PemSource): string[] => pemBlocks(source, /^CERTIFICATE$/)

export const privateKeyIn = (source: PemSource): string | undefined => pemBlocks(source, /PRIVATE KEY$/)[0]

/** Why OpenSSL does not take this key. */
export const keyError = (key: string): string =>
  /BEGIN ENCRYPTED|Proc-Type:/.test(key)
    ? 'the key is encrypted with a passphrase; remove the passphrase with "openssl pkey -in FILE -out NEW"'
    : 'the key is damaged'

function textOf(source: PemSource): string {
  if (typeof source === 'string') return source
  try {
    return decodeTextFile(source)
  } catch {
    // The blocks are ASCII, whatever encoding the text around them has.
    return Buffer.from(source).toString('latin1')
  }
}
