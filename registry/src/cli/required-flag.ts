/** A flag without which a command cannot run. */
import { type Invocation, WrongUsage } from './command.ts'

/** @param missing in Consul's words @throws WrongUsage */
export function requiredFlag(
  { flagValues }: Pick<Invocation, 'flagValues'>,
  name: string,
  missing: string = `Missing required '-${name}' flag`,
): string {
  const value = flagValues.get(name) ?? ''
  if (value === '') throw new WrongUsage(missing)
  return value
}
