#!/usr/bin/env node
/** The Docker CLI plugin `docker-rollcall`. Docker calls it with its own options and the word `rollcall`; it also runs without both. */

import { connect } from 'node:net'
import { inspect } from 'node:util'
import { print, printError } from 'registrator/print'
import { rollcallVersion } from 'registry/versions'
import { PluginError } from 'rollcall-core/model/errors'
import { parseCommandLine } from './cli/command-line.ts'
import { summary } from './cli/command-table.ts'
import { usageOf } from './cli/help.ts'

async function run(args: string[]): Promise<number> {
  const show = (text: string) => {
    print(text)
    return 0
  }
  if (args[0] === '__complete') {
    const { completion } = await import('./cli/completion.ts')
    return show(await completion(args.slice(args[1] === 'rollcall' ? 2 : 1), process.env))
  }
  const line = parseCommandLine(args)
  if (line.config) process.env.DOCKER_CONFIG = line.config
  if (line.help || !line.command) return show(usageOf(line.command, line.args))
  // Docker asks every plugin for its metadata, so the commands load on demand.
  switch (line.command) {
    case 'docker-cli-plugin-metadata':
      return show(
        JSON.stringify({
          SchemaVersion: '0.1.0',
          Vendor: 'Rollcall',
          Version: rollcallVersion,
          ShortDescription: summary,
        }),
      )
    case 'version':
      return show(rollcallVersion)
    default:
      followDocker()
      return (await import('./cli/run-command.ts')).runCommand(line.command, line.args)
  }
}

/** Without a terminal, Docker passes on a signal by closing this socket. On Linux, the socket is abstract. */
function followDocker(): void {
  const address = process.env.DOCKER_CLI_PLUGIN_SOCKET
  if (!address) return
  connect(address.replace(/^@/, '\0'))
    .on('end', () => process.kill(process.pid, 'SIGTERM'))
    .on('error', () => {})
    .resume()
}

run(process.argv.slice(2))
  .catch((error) => {
    printError(error instanceof PluginError ? `docker rollcall: ${error.message}` : inspect(error))
    return error?.isUsageError ? 2 : 1
  })
  // On macOS, output to a pipe is asynchronous.
  .then((status) => process.stdout.write('', () => process.exit(status)))
