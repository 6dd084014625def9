/** Where other hosts reach the recovery process of a host. */
import { addressIn, parseSubnet } from 'registrator/subnet'
import type { NetworkDetails } from '../model/docker-shapes.ts'
import { Refusal } from '../model/errors.ts'
import type { Engine } from './engine.ts'

export const recoveryNetwork = 'rollcall'
/** Next to the address of the network's placeholder. Other hosts store this address, so they can find the container without an agent. */
const position = 253

export async function recoveryAddress(engine: Engine): Promise<string> {
  const details = await engine.find<NetworkDetails>(`/networks/${recoveryNetwork}`)
  const subnet = parseSubnet(details?.IPAM?.Config?.[0]?.Subnet ?? '')
  if (subnet !== undefined) return addressIn(subnet, position)
  throw new Refusal(`backups need the private network. Run "scripts/join.sh --network" on ${engine.host}`)
}
