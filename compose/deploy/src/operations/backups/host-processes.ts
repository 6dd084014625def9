/** Tells whether a host's recovery process is up to date, without starting a helper. */
import { hash } from 'node:crypto'
import { recoveryService } from 'registry/backup-reports'
import type { Host } from 'rollcall-core/engine/hosts'
import type { ProjectState } from '../projects/project-state.ts'

/** @param inputs everything from which a host's plan follows */
export const planHashOf = (inputs: readonly unknown[]): string => hash('sha256', JSON.stringify(inputs)).slice(0, 16)

export const hasRecoveryProcess = ({ otherContainers }: ProjectState, host: Host): boolean =>
  otherContainers.some(
    (each) => each.host === host && each.value.Names.includes(`/${recoveryService}`) && each.value.State === 'running',
  )
