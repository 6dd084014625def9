/** Recognizes a one-time job that has done its work, also without `rollcall.job`. Pure. */
import { finishedLabel } from 'registry/container-reports'
import type { ContainerRequest, ContainerSummary } from '../docker-shapes.ts'

/** Stored in backups; never rename a value. */
export type RunState = 'running' | 'failed' | 'created' | 'finished'

/** Docker starts such a container again whatever its exit status, so the container is no job. */
export const alwaysRestarts = ({ RestartPolicy }: ContainerRequest['HostConfig']): boolean =>
  /always|unless/.test(`${RestartPolicy?.Name}`)

/** The state of one service. `finished` also applies to a server that has exited with status 0 when it was stopped. */
export function runStateOf(containers: readonly Pick<ContainerSummary, 'State' | 'Status' | 'Labels'>[]): RunState {
  const states = containers.map(({ State, Status, Labels }): RunState => {
    if (State === 'created') return finishedLabel in Labels ? 'finished' : 'created'
    if (State === 'exited' || State === 'dead') return Status.startsWith('Exited (0)') ? 'finished' : 'failed'
    return 'running'
  })
  return (['running', 'failed', 'created', 'finished'] as const).find((each) => states.includes(each)) ?? 'created'
}

/** For a new container that stands for a finished job, and is not started. */
export function markFinished({ Labels, HostConfig }: ContainerRequest): void {
  if (!alwaysRestarts(HostConfig)) Labels[finishedLabel] = 'true'
}
