/** `services register`: registers services, given by flags or by the definitions of configuration files. */

import { existsSync } from 'node:fs'
import type { ServiceRegistration } from '../../api/shapes.ts'
import { keyValueFlag, listWarnings } from '../../formats/key-value-flags.ts'
import { typedHost, typedText } from '../../formats/typed-values.ts'
import { parseAddress } from '../../io/address.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { type Command, type Invocation, WrongUsage } from '../command.ts'
import { ignoredFlags, serviceName, servicesInFiles } from './shared/service-files.ts'

export const register: Command = {
  usage: 'services register [options] [FILE...]',
  help: `A FILE has definitions as a configuration file has them; a folder stands for all files in it, and "-" for standard input. The service
stays until "services deregister" is told of it.

    $ registry services register - <web.json
    $ registry services register -name=web -port=8080 -tag=v1 -meta=team=a`,
  flags: [
    ...ignoredFlags,
    { name: 'address', takes: 'value', value: 'address', help: "Where the service is. Default: the node's address." },
    { name: 'id', takes: 'value', value: 'id', help: 'Default: the name.' },
    { name: 'kind', takes: 'value', value: 'kind', help: 'Of a proxy or gateway; there is no service mesh here.' },
    { name: 'meta', takes: 'value', value: 'key=value', help: 'May be given several times.' },
    { name: 'name', takes: 'value', value: 'name', help: 'Required without a FILE.' },
    { name: 'port', takes: 'value', value: 'number', help: 'Default: none.' },
    { name: 'socket', takes: 'value', value: 'path', help: 'A Unix socket, in place of -address and -port.' },
    { name: 'tag', takes: 'value', value: 'tag', help: 'May be given several times.' },
    {
      name: 'tagged-address',
      takes: 'value',
      value: 'tag=address:port',
      help: 'Where it is for those who ask for this kind of address, such as wan. May be given several times.',
    },
  ],
  async run(call: Invocation) {
    const { client, calledAs, flagValues, args, out, err } = call
    const name = flagValues.get('name') ?? ''
    if (args.length === 0 && name === '')
      throw new WrongUsage('Service registration requires at least one argument or flags.')
    if (args.length > 0 && name !== '')
      throw new WrongUsage('Service registration requires arguments or -name, not both.')
    const services = args.length === 0 ? [fromFlags(call)] : await servicesInFiles(call)
    const [word = '', port = ''] = args
    if (services === undefined && calledAs !== 'consul' && !existsSync(word) && !/[./]|^-$/.test(word)) {
      const portFlag = /^\d+$/.test(port) ? ` -port=${port}` : ''
      err(`Without a file it is "registry services register -name=${shellWord(word)}${portFlag}".`)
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
}

/** @throws Error that names the flag and its value */
function fromFlags(call: Invocation): ServiceRegistration {
  const { calledAs, flagValues, allValues, err } = call
  const port = flagValues.get('port')
  if (port !== undefined && !(/^\d{1,5}$/.test(port) && Number(port) < 65_536)) {
    throw new Error(`-port: expected a number from 0 to 65535, received "${port}"`)
  }
  const tagged = Object.entries(keyValueFlag(call, 'tagged-address')).map(([tag, text]) => {
    const { host, port } = parseAddress(typedText(text), 0)
    return [tag, { Address: host, Port: port }] as const
  })
  const address = flagValues.get('address')
  const host = address ? typedHost(address) : undefined
  // Consul takes any text.
  if (host?.mistake && calledAs !== 'consul') throw new Error(`-address ${host.mistake}`)
  const warnings = [
    ...(host?.mistake ? [`-address ${host.mistake}`] : []),
    ...listWarnings('tag', allValues('tag'), /^[\w.-]+(,[\w.-]+)+$/),
    ...listWarnings('meta', allValues('meta'), /,[\w-]+=/),
  ]
  for (const warning of warnings) err(`Warning: ${warning}`)
  const texts = {
    ID: flagValues.get('id'),
    Address: host?.value ?? address,
    Kind: flagValues.get('kind'),
    SocketPath: flagValues.get('socket'),
  }
  return {
    Name: flagValues.get('name') ?? '',
    ...Object.fromEntries(Object.entries(texts).filter(([, value]) => value)),
    ...(port === undefined ? {} : { Port: Number(port) }),
    ...(allValues('tag').length === 0 ? {} : { Tags: allValues('tag') }),
    ...(allValues('meta').length === 0 ? {} : { Meta: keyValueFlag(call, 'meta') }),
    ...(tagged.length === 0 ? {} : { TaggedAddresses: Object.fromEntries(tagged) }),
  }
}
