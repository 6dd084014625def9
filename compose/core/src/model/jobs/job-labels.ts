/** The labels of scheduled jobs. Pure. */
import { scheduleLabel } from 'registry/container-reports'
import type { Labels } from '../docker-shapes.ts'
import { composeIdentity } from '../labels.ts'

export const timezoneLabel = `${scheduleLabel}.timezone`
/** Has the ID of the run that a container belongs to. */
export const runLabel = 'rollcall.deploy.run'

export const hasSchedule = (labels: Labels = {}): boolean => scheduleLabel in labels

/** Whether this is the container that `up` creates for a scheduled job. That container never starts, and each run is a copy. */
export const isJobTemplate = (labels: Labels): boolean =>
  hasSchedule(labels) && composeIdentity(labels)?.isOneOff === false
