/** `docker rmi` and `down --rmi`. A host can have an unrelated image under the same name, which stays. */
import type { Host } from 'rollcall-core/engine/hosts'
import { Refusal } from 'rollcall-core/model/errors'
import { projectLabel } from 'rollcall-core/model/labels'
import { isIdOf, parseImageName } from './image-name.ts'
import {
  chooseVersion,
  type HostImage,
  hostsOf,
  type ImageFacts,
  type ImageScope,
  isProvided,
} from './version-choice.ts'

/**
 * The hosts from which to remove the name. Hosts with containers come first, so that Docker's refusal precedes any removal.
 * @throws Refusal for Rollcall's own images
 */
export function removalHosts(facts: ImageFacts, scope: ImageScope): Host[] {
  const { name, tagged, uses } = facts
  const own = tagged
    .flatMap(({ value }) => (isIdOf(name, value) ? (value.RepoTags ?? []) : [name]))
    .find((each) => parseImageName(each).repository.startsWith('rollcall/'))
  if (own !== undefined)
    throw new Refusal(`${own} is one of Rollcall's own images; to remove it, run docker rmi on the host itself`)
  const { sources } = chooseVersion(facts, scope)
  const projectHosts = [...hostsOf(facts, scope.project), ...(scope.hosts ?? [])]
  const isRemoved = (image: HostImage): boolean => {
    if (!sources.includes(image)) return isProvided(facts, image) && !isOtherVersionOfProject(facts, image)
    if (scope.project === '' || isProvided(facts, image) || projectHosts.includes(image.host.name)) return true
    return image.host === facts.reachable[0] && image.value.Config?.Labels?.[projectLabel] === scope.project
  }
  const isUsed = ({ value }: HostImage): number => Number(uses.some(({ image }) => image === value))
  return tagged
    .filter(isRemoved)
    .sort((a, b) => isUsed(b) - isUsed(a))
    .map(({ host }) => host)
}

const isOtherVersionOfProject = (facts: ImageFacts, image: HostImage): boolean =>
  facts.uses.some((use) => use.image === image.value) ||
  facts.record.projects.some(({ name }) => chooseVersion(facts, { project: name }).sources.includes(image))
