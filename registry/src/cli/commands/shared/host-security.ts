/** The data directory of a host that is to be protected, before its first start. */
import { hasWanKeyring, openKeyrings, replaceKeys } from '../../../agent/encryption/keyring-file.ts'
import { type HostIdentity, saveIdentity } from '../../../agent/security/host-identity.ts'
import { type HostTokens, saveHostTokens } from '../../../agent/security/host-tokens.ts'
import { hostSystem } from '../../../config/host-system.ts'
import { type FlagValues, stringFlag } from '../../../formats/typed-flags.ts'
import { type NodeIo, openIo } from '../../../io/node.ts'

export const hostFlags = [
  stringFlag('data-dir', 'path', 'Data directory of the agent that will run on this host. Required.'),
  stringFlag('node', 'name', 'Node name of this host in the cluster. Default: the hostname.'),
]

interface HostFlags {
  dataDir: string
  node: string
}

/** @throws Error that names what is missing */
export function hostOf({ 'data-dir': dataDir, node }: FlagValues<typeof hostFlags>): HostFlags {
  if (!dataDir) throw new Error('-data-dir is required; specify the directory in which the agent will store its state')
  return { dataDir, node: node || hostSystem.hostname() }
}

/** @throws BadRequest also while the agent runs */
export async function withDataDirectory<T>(dataDir: string, work: (io: NodeIo) => Promise<T>): Promise<T> {
  const io = await openIo({ dataDir, listen: { rpc: undefined, lan: undefined, wan: undefined }, log: () => {} })
  try {
    await io.disk.lock()
    return await work(io)
  } finally {
    await io.close()
  }
}

interface HostSecurity {
  identity: HostIdentity
  gossipKeys: readonly string[]
  tokens: HostTokens
}

/** The identity comes last: with it the agent takes part. */
export async function saveHostSecurity(io: NodeIo, { identity, gossipKeys, tokens }: HostSecurity): Promise<void> {
  // A host that joins again may have keys that the cluster has retired, and as a server also in its WAN keyring.
  const server = await hasWanKeyring(io)
  await replaceKeys(await openKeyrings(io, { server, encrypt: { key: gossipKeys[0] } }), gossipKeys)
  await saveHostTokens(io.disk, tokens)
  await saveIdentity(io.disk, identity)
}
