/** `services register`: registers services, given by flags or by the definitions of configuration files. */

import { existsSync } from 'node:fs'
import type { ServiceRegistration } from '../../api/shapes.ts'
import { keyValueFlag, listWarnings } from '../../formats/key-value-flags.ts'
import { listFlag, stringFlag } from '../../formats/typed-flags.ts'
import { typedHost, typedText } from '../../formats/typed-values.ts'
import { parseAddress } from '../../io/address.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { defineCommand, type InvocationWith, WrongUsage } from '../command.ts'
import { ignoredFlags, serviceName, servicesInFiles } from './shared/service-files.ts'

const registerFlags = [
  ...ignoredFlags,
  stringFlag('address', 'address', "Address of the service. Default: the node's address."),
  stringFlag('id', 'id', 'ID of the service instance. Default: the service name.'),
  stringFlag('kind', 'kind', 'Kind of proxy or gateway. Rollcall has no service mesh.'),
  listFlag('meta', 'key=value', 'Metadata to store with the service. Can be repeated.'),
  stringFlag('name', 'name', 'Name of the service. Required unless you specify FILE.'),
  stringFlag('port', 'number', 'Port of the service. Default: none.'),
  stringFlag('socket', 'path', "Path of the service's Unix socket, instead of -address and -port."),
  listFlag('tag', 'tag', 'Tag to add to the service. Can be repeated.'),
  listFlag(
    'tagged-address',
    'tag=address:port',
    'Additional address for clients that request this kind of address, such as wan. Can be repeated.',
  ),
]

export const register = defineCommand({
  usage: 'services register [options] [FILE...]',
  help: `FILE contains service definitions in the same format as an agent configuration file. Specify a directory to
read all files in it, or "-" to read standard input. The service remains registered until you run "services deregister".

    $ registry services register - <web.json
    $ registry services register -name=web -port=8080 -tag=v1 -meta=team=a`,
  flags: registerFlags,
  async run(call) {
    const { client, calledAs, flags, args, out, err } = call
    const name = flags.name ?? ''
    if (args.length === 0 && name === '')
      throw new WrongUsage('Service registration requires at least one argument or flags.')
    if (args.length > 0 && name !== '')
      throw new WrongUsage('Service registration requires arguments or -name, not both.')
    const services = args.length === 0 ? [fromFlags(call)] : await servicesInFiles(call)
    const [word = '', port = ''] = args
    if (services === undefined && calledAs !== 'consul' && !existsSync(word) && !/[./]|^-$/.test(word)) {
      const portFlag = /^\d+$/.test(port) ? ` -port=${port}` : ''
      err(`To register a service without a file, run "registry services register -name=${shellWord(word)}${portFlag}".`)
    }
    for (const service of services ?? []) {
      try {
        await client.agent.registerService(service)
      } catch (error) {
        throw new Error(`registering service "${serviceName(service)}": ${(error as Error).message}`, { cause: error })
      }
      out(`Registered service: ${serviceName(service)}`)
    }
    return services === undefined ? 1 : 0
  },
})

/** @throws Error that names the flag and its value */
function fromFlags({ calledAs, flags, err }: InvocationWith<typeof registerFlags>): ServiceRegistration {
  const { port, address } = flags
  if (port !== undefined && !(/^\d{1,5}$/.test(port) && Number(port) < 65_536)) {
    throw new Error(`-port: expected a number from 0 to 65535, received "${port}"`)
  }
  const tagged = Object.entries(keyValueFlag(flags, 'tagged-address')).map(([tag, text]) => {
    const { host, port } = parseAddress(typedText(text), 0)
    return [tag, { Address: host, Port: port }] as const
  })
  const host = address ? typedHost(address) : undefined
  // Consul takes any text.
  if (host?.mistake && calledAs !== 'consul') throw new Error(`-address ${host.mistake}`)
  const warnings = [
    ...(host?.mistake ? [`-address ${host.mistake}`] : []),
    ...listWarnings('tag', flags.tag, /^[\w.-]+(,[\w.-]+)+$/),
    ...listWarnings('meta', flags.meta, /,[\w-]+=/),
  ]
  for (const warning of warnings) err(`Warning: ${warning}`)
  const texts = { ID: flags.id, Address: host?.value ?? address, Kind: flags.kind, SocketPath: flags.socket }
  return {
    Name: flags.name ?? '',
    ...Object.fromEntries(Object.entries(texts).filter(([, value]) => value)),
    ...(port === undefined ? {} : { Port: Number(port) }),
    ...(flags.tag.length === 0 ? {} : { Tags: flags.tag }),
    ...(flags.meta.length === 0 ? {} : { Meta: keyValueFlag(flags, 'meta') }),
    ...(tagged.length === 0 ? {} : { TaggedAddresses: Object.fromEntries(tagged) }),
  }
}
