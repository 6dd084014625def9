/** The words for the events of project containers, which follow "blog-db-1 on host3". */
import type { ClusterEventKind } from '../../model.ts'
import type { Tone } from '../health.ts'

export type ContainerEventKind = Extract<ClusterEventKind, `container-${string}`>
type Story = readonly [tone: Tone | undefined, words: string]

const stories: Readonly<Record<ContainerEventKind, Story>> = {
  'container-started': ['good', 'started'],
  'container-restarted': ['warn', 'was restarted by Docker'],
  'container-stopped': [undefined, 'stopped'],
  'container-finished': [undefined, 'finished'],
  'container-failed': ['bad', 'crashed'],
  'container-paused': [undefined, 'was paused'],
  'container-unhealthy': ['bad', 'became unhealthy'],
  'container-healthy': ['good', 'became healthy again'],
  'container-removed': [undefined, 'was removed'],
}

export function containerStory(kind: ContainerEventKind, status: string): Story {
  if (status === 'interrupted') return ['bad', 'stopped with Docker or the host']
  if (status === 'killed') return ['bad', 'was killed']
  return status === 'out-of-memory' ? ['bad', 'ran out of memory'] : stories[kind]
}

export const isContainerEvent = (kind: string): kind is ContainerEventKind => Object.hasOwn(stories, kind)
