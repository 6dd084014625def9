/** A flag without which a command cannot run. */
import { WrongUsage } from './command.ts'

/** @param missing in Consul's words @throws WrongUsage */
export function requiredFlag<Name extends string>(
  { flags }: { flags: Record<NoInfer<Name>, string | undefined> },
  name: Name,
  missing: string = `Missing required '-${name}' flag`,
): string {
  const value = flags[name]
  if (!value) throw new WrongUsage(missing)
  return value
}
