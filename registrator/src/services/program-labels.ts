/** The tags and attributes that labels for other programs add to the services of a container. */
import type { NamingScheme } from 'registry/container-marks'
import { sharingLabel, sharingTag } from 'registry/traefik-claims'
import { typedTruth } from 'registry/typed-values'
import type { Container, ExposedPort } from '../docker/container.ts'
import { prometheusAttributes } from './prometheus-labels.ts'
import { type RegisteredPort, traefikTags } from './traefik-labels.ts'

/** Programs whose labels can be registered, for `-labels`. */
export const labelPrograms = ['prometheus', 'traefik'] as const
export type LabelProgram = (typeof labelPrograms)[number]

export interface LabelAdditions {
  tags: readonly string[]
  attributes: ReadonlyMap<string, string>
}

/** @param ports the container's registered ports */
export function additionsFromLabels(
  { labels }: Pick<Container, 'labels'>,
  ports: readonly RegisteredPort[],
  { labels: programs, naming }: { labels: ReadonlySet<LabelProgram>; naming: NamingScheme },
): { additionsFor: (port: ExposedPort) => LabelAdditions; warnings: string[]; isLocalSite: boolean } {
  const traefik = programs.has('traefik') ? traefikTags(labels, ports, naming === 'project') : undefined
  const prometheus = prometheusAttributes(programs.has('prometheus') ? labels : {}, ports)
  const sharing = typedTruth(labels[sharingLabel] ?? '').value ? [sharingTag] : []
  return {
    additionsFor: (port) => ({
      tags: [...(traefik?.tagsOf(port) ?? []), ...sharing],
      attributes: prometheus.attributesOf(port),
    }),
    warnings: [...(traefik?.warnings ?? []), ...prometheus.warnings],
    isLocalSite: traefik?.isLocalSite === true,
  }
}
