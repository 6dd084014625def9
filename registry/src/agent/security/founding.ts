/**
 * The founding data that `registry secure init` gives to the first host of a new cluster. The first leader writes it
 * into the state and removes the file. So the cluster is protected from its first moment on.
 */
import type { CertificateAuthority } from '../../certificates/certificate-authority.ts'
import type { Disk } from '../../io/io.ts'
import { loadWithSecret, saveJson } from '../storage/json-file.ts'

export interface Founding {
  authority: CertificateAuthority
  gossipKey: string
  /** The secret of the first management token. */
  managementToken: string
}

const file = 'security/founding.json'

/** @throws Corrupt, TooNew */
export async function loadFounding(disk: Pick<Disk, 'read'>): Promise<Founding | undefined> {
  const { document, secret } = await loadWithSecret(disk, file)
  if (document === undefined) return undefined
  const { certificate } = document as { certificate: string }
  const { privateKey, gossipKey, managementToken } = JSON.parse(secret) as { privateKey: string } & Founding
  return { authority: { certificate, privateKey }, gossipKey, managementToken }
}

export function saveFounding(disk: Disk, { authority, gossipKey, managementToken }: Founding): Promise<void> {
  const { certificate, privateKey } = authority
  return saveJson(disk, file, { certificate }, JSON.stringify({ privateKey, gossipKey, managementToken }))
}

export const removeFounding = (disk: Disk): Promise<void> => disk.remove(file)
