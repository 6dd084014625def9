/** What a host needs to find the data of a container, which need not exist yet. Pure. */
import type { HostDataModes } from '../data-modes.ts'
import type { ContainerSummary, MountPoint } from '../docker-shapes.ts'
import { composeIdentity } from '../labels.ts'

export interface MountList {
  number: number
  mounts: readonly MountPoint[]
  modes?: HostDataModes | undefined
}

export const mountListOf = ({ Labels, Mounts }: ContainerSummary, modes?: HostDataModes): MountList => ({
  number: composeIdentity(Labels)?.number ?? 1,
  mounts: Mounts ?? [],
  modes,
})
