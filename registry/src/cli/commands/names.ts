/** `names`: how the cluster names the services of containers, and the steps from names of images to names of projects. */
import { isNamingScheme, type NamingScheme } from '../../api/container-meta.ts'
import type { NamesShape } from '../../api/shapes.ts'
import { columns, defineCommand, WrongUsage } from '../command.ts'
import { formatFlag, printedAsJson } from '../format-flag.ts'
import { rollcallOnly } from './shared/rollcall-only.ts'

export const names = defineCommand({
  usage: 'names [options] [image|both|project]',
  help: `The naming scheme determines the service names of containers. It applies to the whole cluster, and all
registrators apply a change within seconds:

    project   Compose project and service, such as blog-db. Default in new clusters
    image     image name, such as postgres, as in gliderlabs/registrator. Default in upgraded clusters
    both      both names resolve. Use this to migrate from image to project

Without an argument, the command shows the current scheme and the names that would change. With the "both" scheme, it
also lists the applications that still look up the old names.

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
    if (scheme !== undefined) await rollcallOnly(client.operator.setNaming(scheme))
    const shown = await rollcallOnly(client.operator.names())
    if (!printedAsJson(call, shown)) for (const line of lines(shown, scheme !== undefined)) out(line)
    return 0
  },
})

const descriptions: Readonly<Record<NamingScheme, string[]>> = {
  project: ['Containers are named after their Compose project and service, such as blog-db.'],
  image: [
    'Containers are named after their images, so projects that use the same image share a name, such as postgres.',
    'Run "registry names both" to add names such as blog-db. The existing names keep working.',
  ],
  both: [
    'Containers are registered under both their image names and their project names.',
    'Run "registry names project" to remove the image names. After that, only SERVICE_META_… variables set service metadata.',
  ],
}

/** @param isChanged registrators have not followed yet */
function lines({ Scheme, FormerNames, Uses }: NamesShape, isChanged: boolean): string[] {
  if (Scheme === 'project') return descriptions.project
  if (isChanged)
    return [
      ...descriptions[Scheme],
      'Run "registry names" to list the names that will change and the applications that still use them.',
    ]
  const reused = new Set(FormerNames.flatMap(({ NewNames }) => NewNames))
  const renamed = FormerNames.map(({ Name, NewNames }) => [
    Name,
    `${NewNames.join(', ') || '(none)'}${reused.has(Name) ? `; ${Name} will then resolve to a different application` : ''}`,
  ])
  const changes =
    renamed.length === 0 ? ['No names will change.'] : columns([['Name by image', 'Names by project'], ...renamed])
  if (Scheme === 'image') return [...descriptions.image, '', ...changes]
  const uses = Uses.map(({ Name, Node, Client, Time }) => [Name, Node, Client, Time])
  const asked =
    uses.length === 0
      ? ['No application has looked up an old name.']
      : [
          ...columns([['Old name', 'Host', 'Client', 'Recorded at'], ...uses]),
          'Each client is recorded at most once an hour. Run "registry names both" to clear this list.',
        ]
  return [...descriptions.both, '', ...changes, '', ...asked]
}
