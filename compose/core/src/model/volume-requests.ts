/** How a recorded request for a volume refers to the driver options, which `store/volume-options.ts` keeps outside the registry. Pure. */
import type { Volume } from './docker-shapes.ts'

/** Holds the ID of the options. The plugin of 0.9.0 reads only this name. */
export const idOption = 'upgrade-docker-rollcall'

/** Whether the request has more than a name and labels. */
export function hasOptions({ Name: _name, Labels: _labels, Driver, DriverOpts, ...others }: Volume): boolean {
  return (
    (Driver || 'local') !== 'local' || Object.keys(DriverOpts ?? {}).length > 0 || Object.values(others).some(Boolean)
  )
}

/** The hidden volume that has the options. Undefined if the request has no ID. */
export function holderName({ Name, DriverOpts }: Volume): string | undefined {
  const id = DriverOpts?.[idOption] ?? ''
  return /^[0-9a-f]{16}$/.test(id) ? `${Name}.rollcall-options-${id}` : undefined
}
