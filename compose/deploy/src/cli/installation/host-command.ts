/** `docker rollcall init`, `host` and `access rotate`: the commands that log in to hosts, and run the installer there (decision 44). */

import { Refusal } from 'rollcall-core/model/errors'
import { Failure } from 'rollcall-installer/lib/errors'
import { takeKeyFiles, useKeyFiles } from '../access/key-files.ts'
import { UsageError } from '../command-line.ts'
import { setHostAddress } from './host-address.ts'
import { addHosts, removeHost, replaceHost } from './host-changes.ts'
import { parseHostOptions } from './host-options.ts'
import { rebootHosts } from './host-reboot.ts'
import { upgradeHosts } from './host-upgrade.ts'
import { init } from './init.ts'
import type { Laptop } from './laptop.ts'
import { accessRotate } from './rotation/access-rotate.ts'
import { SystemLaptop } from './ssh/system-laptop.ts'

const actions = {
  init,
  add: addHosts,
  remove: removeHost,
  replace: replaceHost,
  reboot: rebootHosts,
  upgrade: upgradeHosts,
  'set-address': setHostAddress,
  rotate: accessRotate,
}

export async function runHostCommand(
  command: 'init' | 'host' | 'access',
  args: string[],
  laptop: Laptop = new SystemLaptop(),
): Promise<number> {
  const [action = '', ...rest] = command === 'init' ? [command, ...args] : args
  if (command === 'host' && (['init', 'rotate'].includes(action) || !Object.hasOwn(actions, action)))
    throw new UsageError(
      `host requires ls, add, remove, replace, reboot, set-address or upgrade${action && `, and received "${action}"`}`,
    )
  if (process.env.ROLLCALL_ENGINES)
    throw new Refusal(`${command} uses the settings of "docker rollcall connect"; unset ROLLCALL_ENGINES`)
  const keyFiles = ['remove', 'reboot', 'rotate'].includes(action) ? undefined : takeKeyFiles(rest, process.env)
  if (keyFiles) useKeyFiles(keyFiles.choice)
  try {
    return await actions[action as keyof typeof actions](laptop, parseHostOptions(action, keyFiles?.rest ?? rest))
  } catch (error) {
    throw error instanceof Failure ? new Refusal(error.message || 'interrupted') : error
  }
}
