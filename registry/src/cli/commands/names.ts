/** `names`: how the cluster names the services of containers, and the steps from names of images to names of projects. */
import { isNamingScheme, type NamingScheme } from '../../api/container-meta.ts'
import type { NamesShape } from '../../api/shapes.ts'
import { UnexpectedAnswer } from '../../client/client.ts'
import { hasCode } from '../../lib/message-codes.ts'
import { columns, defineCommand, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'

export const names = defineCommand({
  usage: 'names [options] [image|both|project]',
  help: `A cluster has one way to name the services of containers, which all its registrators follow within seconds:

    project   after project and service of Compose: blog-db. New clusters begin with it
    image     after the image, as gliderlabs/registrator does: postgres. Upgraded clusters keep it
    both      the way from image to project: both names answer

Without an argument it shows the way, the names that would change, and with "both" the programs that still ask for them.

    $ registry names both
    $ registry names
    $ registry names project`,
  flags: [formatFlag],
  async run(call) {
    const { client, args, out } = call
    const [scheme] = args
    if (args.length > 1 || (scheme !== undefined && !isNamingScheme(scheme))) {
      throw new WrongUsage(`expected image, both or project, received "${args.join(' ')}"`)
    }
    try {
      if (scheme !== undefined) await client.operator.setNaming(scheme)
      const shown = await client.operator.names()
      if (!printedAsJson(call, shown)) for (const line of lines(shown, scheme !== undefined)) out(line)
      return 0
    } catch (error) {
      if (error instanceof UnexpectedAnswer && hasCode(error.text, 'format-level'))
        throw new Error(error.text, { cause: error })
      if (!(error instanceof UnexpectedAnswer && error.status === 404)) throw error
      const message =
        'the agent that answered is of a former release, and names containers after their images: upgrade it'
      throw new Error(message, { cause: error })
    }
  },
})

const descriptions: Readonly<Record<NamingScheme, string[]>> = {
  project: ['Containers are named after project and service of Compose, such as blog-db.'],
  image: [
    'Containers are named after their images, so projects with one image share a name, such as postgres.',
    '"registry names both" adds names such as blog-db, and takes none away.',
  ],
  both: [
    'Containers answer to the names of their images, and to those of their projects.',
    '"registry names project" ends the former ones; Meta then no longer comes from variables other than SERVICE_META_….',
  ],
}

/** @param isChanged registrators have not followed yet */
function lines({ Scheme, FormerNames, Uses }: NamesShape, isChanged: boolean): string[] {
  if (Scheme === 'project') return descriptions.project
  if (isChanged)
    return [...descriptions[Scheme], '"registry names" lists the names that change, and programs that ask for them.']
  const reused = new Set(FormerNames.flatMap(({ NewNames }) => NewNames))
  const renamed = FormerNames.map(({ Name, NewNames }) => [
    Name,
    `${NewNames.join(', ') || '(none)'}${reused.has(Name) ? `; ${Name} then leads to another application` : ''}`,
  ])
  const changes =
    renamed.length === 0 ? ['No name changes.'] : columns([['Name by image', 'Names by project'], ...renamed])
  if (Scheme === 'image') return [...descriptions.image, '', ...changes]
  const uses = Uses.map(({ Name, Node, Client, Time }) => [Name, Node, Client, Time])
  const asked =
    uses.length === 0
      ? ['No program has asked for a former name.']
      : [
          ...columns([['Asked for', 'Host', 'Program', 'Noted at'], ...uses]),
          'A program is noted once an hour. "registry names both" empties this list.',
        ]
  return [...descriptions.both, '', ...changes, '', ...asked]
}
