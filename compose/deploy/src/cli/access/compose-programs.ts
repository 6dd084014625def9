/** Where Docker's command line looks for Compose. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseJsonText } from 'registry/json-text'
import * as z from 'zod/mini'
import { dockerDirectory } from './settings.ts'

const systemDirectories = ['/usr/local/lib', '/usr/local/libexec', '/usr/lib', '/usr/libexec']
const configurationSchema = z.object({ cliPluginsExtraDirs: z.array(z.string()) })

/** In Docker's order. The files need not exist. */
export function composePrograms(environment: NodeJS.ProcessEnv): string[] {
  const own = dockerDirectory(environment)
  return [
    ...extraDirectories(join(own, 'config.json')),
    join(own, 'cli-plugins'),
    ...systemDirectories.map((each) => `${each}/docker/cli-plugins`),
  ].map((each) => join(each, 'docker-compose'))
}

function extraDirectories(file: string): string[] {
  try {
    return configurationSchema.parse(parseJsonText(readFileSync(file, 'utf8'))).cliPluginsExtraDirs
  } catch {
    return []
  }
}
