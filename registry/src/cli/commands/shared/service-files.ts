/** The definition files of `services register` and `services deregister`. */
import type { ServiceRegistration } from '../../../api/shapes.ts'
import { datacenterFlag, staleFlag } from '../../../client/node/connection-flags.ts'
import { type ParsedFiles, readPathInto } from '../../../config/config-files.ts'
import { systemWithInput } from '../../../config/host-system.ts'
import { asRegistration, readDefinitions } from '../../../config/service-definitions.ts'
import type { Invocation } from '../../command.ts'

/** Flags accepted without effect, as in Consul: the request is about the agent itself. */
export const ignoredFlags = [datacenterFlag, staleFlag].map((flag) => ({
  ...flag,
  help: 'Ignored by this command.',
}))

/** The services in the spelling of files, which agents accept, too. Undefined after mistakes, which are printed. */
export async function servicesInFiles({
  args,
  err,
  readBytes,
}: Pick<Invocation, 'args' | 'err' | 'readBytes'>): Promise<ServiceRegistration[] | undefined> {
  const host = await systemWithInput(args, readBytes)
  const files: ParsedFiles = { values: new Map(), definitions: [], unsupported: new Map(), encodingErrors: [] }
  const errors: string[] = []
  const warnings: string[] = []
  for (const path of args) readPathInto(files, path, { host, format: undefined, errors, warnings })
  errors.unshift(...files.encodingErrors)
  // The agent decides whether checks may run programs.
  const { services, checks } = readDefinitions(files.definitions, { remote: true, files: true }, errors, warnings)
  for (const warning of warnings) err(warning)
  for (const error of errors) err(`Error: ${error}`)
  if (errors.length > 0) return undefined
  const written = files.definitions.filter(({ key }) => key.startsWith('service')).flatMap(({ value }) => value)
  if (services.length < written.length) {
    err('Error: nothing was changed. Remove the proxy and gateway definitions from the files.')
    return undefined
  }
  if (checks.length > 0) err('Top-level checks are ignored; define each check inside its service.')
  if (services.length === 0)
    err('No service definition was found: expected {"service": {"name": …}} or {"services": […]}.')
  // A file without services is no mistake, as in Consul. Nothing on standard input is: the program before the pipe has failed.
  if (services.length === 0 && args.includes('-')) return undefined
  return written.map(asRegistration) as ServiceRegistration[]
}

export const serviceName = (service: ServiceRegistration) => serviceField(service, 'name')

/** The value of a field, whose name may be in any case. */
export function serviceField(service: ServiceRegistration, field: string): string {
  return String(Object.entries(service).find(([name]) => name.toLowerCase() === field)?.[1] ?? '')
}
