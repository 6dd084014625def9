/** `services deregister`: removes services, given by id, by name or by the definitions of configuration files. */
import { existsSync } from 'node:fs'
import type { AgentServiceShape } from '../../api/shapes.ts'
import { stringFlag } from '../../formats/typed-flags.ts'
import { shellWord } from '../../lib/shell-word.ts'
import { defineCommand, WrongUsage } from '../command.ts'
import { localServiceIds, serviceError } from './shared/local-service.ts'
import { ignoredFlags, serviceField, serviceName, servicesInFiles } from './shared/service-files.ts'

export const deregister = defineCommand({
  usage: 'services deregister [options] [NAME | FILE...]',
  help: `Run this command against the agent that the service was registered with. You can use the service name instead
of the ID if that agent has only one instance of the service.

    $ registry services deregister web
    $ registry services deregister -id=web
    $ registry services deregister web.json`,
  flags: [...ignoredFlags, stringFlag('id', 'id', 'ID of the service. Required unless you specify NAME or FILE.')],
  async run(call) {
    const { client, calledAs, flags, args, out, err, readBytes } = call
    const id = flags.id ?? ''
    if (args.length === 0 && id === '')
      throw new WrongUsage('Service deregistration requires at least one argument or -id.')
    if (args.length > 0 && id !== '')
      throw new WrongUsage('Service deregistration requires arguments or -id, not both.')
    const files = args.filter((path) => path === '-' || existsSync(path))
    const names = args.filter((path) => !files.includes(path))
    if (calledAs === 'consul' && names[0] !== undefined) {
      // A script whose file is missing must not take the service of that name away.
      err(`Error: config: Open failed on ${names[0]}. open ${names[0]}: no such file or directory`)
      err(`To deregister a service by its ID, run: services deregister -id=${names[0]}`)
      return 1
    }
    const defined = files.length === 0 ? [] : await servicesInFiles({ args: files, err, readBytes })
    const listed = client.agent.services()
    // An id is enough for an agent that refuses to list them.
    const registered = (await (names.length > 0 ? listed : listed.catch(() => undefined)))?.value
    if (files.length > 0 && !defined?.length) {
      // The user may not have thought of a file of that name.
      const file = files.find((path) => localServiceIds(registered ?? {}, path).length > 0)
      const idFlags = localServiceIds(registered ?? {}, file ?? '').map((each) => `-id=${shellWord(each)}`)
      if (file !== undefined)
        err(
          `Error: "${file}" is also the name of a local file or directory; to deregister the service, use ${idFlags.join(' or ')}`,
        )
      if (file !== undefined || defined === undefined) return 1
    }
    const definedIds = (defined ?? []).map((service) => serviceField(service, 'id') || serviceName(service))
    const ids = id === '' ? definedIds : [id]
    for (const name of names) {
      const found = localServiceIds(registered ?? {}, name)
      if (found.length === 1) ids.push(...found)
      else {
        if (found.length === 0) err(`Error: config: Open failed on ${name}. open ${name}: no such file or directory`)
        err(`Error: ${serviceError(name, found)}`)
        return 1
      }
    }
    for (const each of ids) {
      if (registered !== undefined && !Object.hasOwn(registered, each)) {
        const isError = each === id && calledAs !== 'consul'
        err(`${isError ? 'Error' : 'Warning'}: ${notRegistered(each, registered)}`)
        if (isError) return 1
      }
      await client.agent.deregisterService(each)
      out(`Deregistered service: ${each}`)
    }
    return 0
  },
})

function notRegistered(id: string, registered: Readonly<Record<string, AgentServiceShape>>): string {
  const named = localServiceIds(registered, id)
  const others = named.length === 0 ? '' : `; the service named "${id}" has these IDs: ${named.join(', ')}`
  return `no service with the ID "${id}" is registered with this agent${others}`
}
