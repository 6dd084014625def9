/** What the commands say to a user who treats an isolated clone like an ordinary project. Pure. */
import type { CloneRecord } from 'rollcall-core/model/project-record'

export const removalCommand = (clone: string): string => `docker rollcall compose -p ${clone} down -v`

export const refreshAdvice = (name: string, { source }: CloneRecord): string =>
  `To refresh its data, run "docker rollcall clone --replace ${source} ${name}".`

export const backupObstacle = (name: string, clone: CloneRecord): string =>
  `${name} is an isolated clone of ${clone.source}, and has no backups. ${refreshAdvice(name, clone)}`

export const isolationObstacle = (name: string, { source }: CloneRecord): string =>
  `${name} is an isolated clone of ${source}, and a new container would end its isolation. To use the clone as an ordinary project, run "docker rollcall clone --end-isolation ${name}" first.`

export const relocationObstacle = (name: string, { source, host }: CloneRecord): string =>
  `${name} is an isolated clone of ${source}, and stays on ${host}. To delete the clone, run "${removalCommand(name)}".`
