/** The kinds of seeded histories of a mirror. */
import { runMirrorHistory } from './mirror-history.ts'
import { runUploadHistory } from './upload-history.ts'

export const mirrorHistories = { ordinary: runMirrorHistory, modes: runUploadHistory }
