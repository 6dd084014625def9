/** The words for deployments, moves and drains, which events, commands and pages share. */
import type { DeploymentShape, ImagePlacementShape, ServiceChangeShape } from './deployments.ts'

type Tone = 'good' | 'bad'

const results: Readonly<Record<DeploymentShape['Result'], readonly [Tone | undefined, string]>> = {
  running: [undefined, 'is running'],
  succeeded: ['good', 'succeeded'],
  finished: [undefined, 'finished'],
  failed: ['bad', 'failed'],
  interrupted: ['bad', 'was interrupted'],
}

export const deploymentTone = ({ Result }: DeploymentShape): Tone | undefined => results[Result][0]

/** `deployment by ann@laptop failed` */
export const deploymentText = ({ Action, By, Result }: DeploymentShape): string =>
  `${Action}${By && ` by ${By}`} ${results[Result]?.[1] ?? Result}`

/** The reason of a failure, and the changes. @param changesMax for callers that show only the beginning */
export const deploymentDetails = (deployment: DeploymentShape, changesMax?: number): string[] => [
  ...(deployment.Reason === '' ? [] : [deployment.Reason.replace(/\.$/, '')]),
  ...deployment.Changes.slice(0, changesMax).map((change) => `${change.Service}: ${changeText(change, deployment)}`),
]

/** `shop:1 (5d0da3dc9764) on host1 → shop:2 (0b5c1e9a77f2) on host1` */
function changeText(change: ServiceChangeShape, { EndedAt, Action }: DeploymentShape): string {
  if (Action === 'failover') return [...change.Before, ...change.After].map(hostsText).join(' → ')
  const [before, after, attempted] = [change.Before, change.After, change.Attempted].map((all) =>
    all.map((each) => `${imageText(each)} on ${hostsText(each)}`).join(' and '),
  )
  if (attempted && (EndedAt === '' || before === after))
    return `attempted ${attempted}${before && `, ${EndedAt === '' ? 'had' : 'kept'} ${before}`}`
  const text = before === after ? `recreated ${after}` : !after ? `removed ${before}` : `${before || 'new'} → ${after}`
  return attempted ? `${text}, attempted ${attempted}` : text
}

export const imageText = ({ Image, ImageID }: ImagePlacementShape): string =>
  Image && ImageID ? `${Image} (${ImageID})` : Image || ImageID || 'an unknown image'

/** `host1 ×2, host2` */
export function hostsText({ Hosts }: ImagePlacementShape): string {
  const counts = new Map<string, number>()
  for (const host of Hosts) counts.set(host, (counts.get(host) ?? 0) + 1)
  if (counts.size === Hosts.length) return Hosts.join(', ')
  return [...counts].map(([host, count]) => (count > 1 ? `${host} ×${count}` : host)).join(', ')
}
