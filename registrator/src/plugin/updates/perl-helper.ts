/** Runs a Perl program in a helper container. Node cannot use netlink, and every Debian image has Perl. */
import { randomBytes } from 'node:crypto'
import type { Host } from '../engines/hosts.ts'
import type { Channel } from '../files/channel.ts'
import { createHelper, type HelperContainer, runHelper, tooOld } from '../files/helper-container.ts'

export async function runPerl<T>(
  host: Host,
  program: string,
  settings: Pick<HelperContainer, 'NetworkMode' | 'capabilities'>,
  converse: (channel: Channel) => Promise<T>,
): Promise<T> {
  const helper = await createHelper(host, {
    ...settings,
    name: `rollcall-sockets-${randomBytes(6).toString('hex')}`,
    program: ['perl', '-e', `$| = 1; print "1\\n"; ${program}`],
  }).catch((error) => {
    throw error.status === 404 ? tooOld(host) : error
  })
  return runHelper(host, helper, converse)
}
