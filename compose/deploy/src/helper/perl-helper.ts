/** Runs a Perl program in a helper container on a container's host. Node cannot use netlink, and every Debian image has Perl. */
import { splitPhase } from 'registry/replacements'
import { inspect } from '../operations/updates/container-state.ts'
import type { ContainerOnHost } from '../operations/updates/sockets.ts'
import type { Channel } from './channel.ts'
import { createHelper, type HelperContainer, runHelper, tooOld } from './helper-container.ts'

interface PerlProgram extends Pick<HelperContainer, 'NetworkMode' | 'capabilities'> {
  /** Part of the helper's name, by which the next update finds a helper that a killed command has left. */
  purpose: string
  source: string
}

/** The helper joins the container's network namespace, unless the program has a `NetworkMode`. */
export async function runPerl<T>(
  container: ContainerOnHost,
  { purpose, source, ...settings }: PerlProgram,
  converse: (channel: Channel) => Promise<T>,
): Promise<T> {
  const { host, id } = container
  const helper = await createHelper(host, {
    NetworkMode: `container:${id}`,
    ...settings,
    name: `rollcall-${purpose}-${splitPhase((await inspect(container)).Name).name}`,
    replacesPredecessor: true,
    program: ['perl', '-e', `$| = 1; print "1\\n"; ${source}`],
  }).catch((error) => {
    throw error.status === 404 ? tooOld(host) : error
  })
  return runHelper(host, helper, converse)
}
