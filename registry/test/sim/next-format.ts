import { type FormatVersion, newestFormat } from '../../src/format-versions.ts'

/** The level of a future build, with which the simulator tests upgrades. It changes no format. */
export const nextFormat: FormatVersion = newestFormat + 1
