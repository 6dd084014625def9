/** Runs a Perl program in a helper container on a container's host. Node cannot use netlink, and every Debian image has Perl. */

import { splitPhase } from 'registry/replacements'
import type { ContainerOnHost } from 'rollcall-core/engine/hosts'
import { inspect } from 'rollcall-core/engine/hosts'
import { perlSources } from 'rollcall-core/perl/sources'
import type { Channel } from 'rollcall-core/protocol/channel'
import { createHelper, type HelperContainer, missingImage, runHelper } from 'rollcall-core/protocol/helper-container'

/** The files in `perl/` of which each program consists. */
const programs = {
  conntrack: ['greeting.pl', 'conntrack.pl'],
  sockets: ['greeting.pl', 'list-sockets.pl', 'sockets.pl'],
  'keep-alive': ['greeting.pl', 'list-sockets.pl', 'keep-alive.pl'],
}

interface PerlProgram extends Pick<HelperContainer, 'NetworkMode' | 'capabilities'> {
  /** Part of the helper's name, by which the next update finds a helper that a killed command has left. */
  purpose: keyof typeof programs
}

/** The helper joins the container's network namespace, unless the program has a `NetworkMode`. */
export async function runPerl<T>(
  container: ContainerOnHost,
  { purpose, ...settings }: PerlProgram,
  converse: (channel: Channel) => Promise<T>,
): Promise<T> {
  const { host, id } = container
  const helper = await createHelper(host, {
    NetworkMode: `container:${id}`,
    ...settings,
    name: `rollcall-${purpose}-${splitPhase((await inspect(container)).Name).name}`,
    replacesPredecessor: true,
    program: ['perl', '-e', programs[purpose].map((name) => perlSources[name]).join('')],
  }).catch((error) => {
    throw error.status === 404 ? missingImage(host) : error
  })
  return runHelper(host, helper, converse)
}
