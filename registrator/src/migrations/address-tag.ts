/**
 * The agent stores services, and a service that an earlier release has registered lacks the address tag for as long as its container runs.
 * Registering the service again for that tag would end its maintenance. Pure.
 */
import { isAddressTag } from '../services/traefik-labels.ts'

/** The tags whose change makes the registrator register a service again. */
export function comparedTags(tags: readonly string[] | null | undefined): string[] {
  return (tags ?? []).filter((tag) => !isAddressTag(tag))
}
