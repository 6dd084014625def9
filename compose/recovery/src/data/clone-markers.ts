/** A file marks the directory of an isolated clone. No record can thus make a host delete the directory of another project. */
import fs from 'node:fs'
import { directoryOf } from 'rollcall-core/model/host-paths'

export const cloneMarkerOf = (root: string, project: string): string => `${root}${directoryOf(project)}/isolated-clone`

export const isIsolatedClone = (root: string, project: string): boolean => fs.existsSync(cloneMarkerOf(root, project))
