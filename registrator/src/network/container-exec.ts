/** Runs a short command in a running container, to see the network as that container does. */
import { once } from 'node:events'
import type Docker from 'dockerode'

/** @returns the command's exit status @throws Error if the container does not run */
export async function exitStatusIn(container: Docker.Container, command: readonly string[]): Promise<number | null> {
  const execution = await container.exec({ Cmd: [...command], AttachStdout: true })
  await once((await execution.start({})).resume(), 'end')
  return (await execution.inspect()).ExitCode
}
