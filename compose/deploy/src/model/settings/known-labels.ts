/** All labels with the prefix `rollcall.`. A test compares these lists with the sources and with the manual. Pure. */

/** The labels that a user gives to a service. */
export const serviceLabels: readonly string[] = [
  'rollcall.host',
  'rollcall.data',
  'rollcall.backup',
  'rollcall.backup.max-pause',
  'rollcall.backup.test',
  'rollcall.failover',
  'rollcall.max-data-loss',
  'rollcall.interchangeable',
  'rollcall.publish',
  'rollcall.public',
  'rollcall.share-names',
  'rollcall.job',
  'rollcall.schedule',
  'rollcall.schedule.timezone',
]

/** The labels that Rollcall sets on containers, networks and images. */
export const ownLabels: readonly string[] = [
  'rollcall.addresses.inherited',
  'rollcall.addresses.predecessor',
  'rollcall.clone',
  'rollcall.dns',
  'rollcall.files',
  'rollcall.finished',
  'rollcall.former',
  'rollcall.generation',
  'rollcall.helper',
  'rollcall.move',
  'rollcall.network',
  'rollcall.network.id',
  'rollcall.network.slice',
  'rollcall.recovery',
  'rollcall.replica',
  'rollcall.settings',
  'rollcall.sources',
  'rollcall.starter',
  'rollcall.updated',
]

export const isOwnLabel = (label: string): boolean => label.startsWith('rollcall.deploy.') || ownLabels.includes(label)
