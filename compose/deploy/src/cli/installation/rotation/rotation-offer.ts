/** After the removal of a lost host, whose disk still has the cluster's secrets. */
import { print } from 'registrator/print'
import { confirm } from '../../confirmation.ts'
import type { HostOptions } from '../host-options.ts'
import type { Laptop } from '../laptop.ts'
import { rotateSecrets } from './access-rotate.ts'

/** `--yes` does not count as consent, because a script would lose the new management token. @param token empty if the cluster is unsecured */
export async function offerRotation(
  laptop: Laptop,
  { flags }: HostOptions,
  name: string,
  token: string,
): Promise<void> {
  if (token === '') return
  print(
    `\nThe disk of ${name} still has the cluster's secrets, with which its next owner could control the cluster. To replace them, run "docker rollcall access rotate".`,
  )
  if (flags.has('yes') || !laptop.askSecret) return
  const isWanted = await confirm('Replace the secrets now?', false).then(
    () => true,
    () => false,
  )
  if (isWanted) await rotateSecrets(laptop, { operands: [], flags: new Set(), values: {} }, token)
}
