/**
 * The plugin's only checks of a host's release. All other code assumes that each host has at least the previous release. The commands that show the
 * cluster, and those that upgrade or remove a host, skip the check.
 */

import type { Host, Hosts } from 'rollcall-core/engine/hosts'
import { Refusal } from 'rollcall-core/model/errors'
import { isTooOld, previousRelease } from 'rollcall-installer/lib/upgrade-check'

export const isSupported = ({ release }: Host): boolean => release === undefined || !isTooOld(release)

/** The names of the hosts that have yet to be upgraded, also while they are down. */
export const previousReleaseHosts = ({ all }: Hosts): string[] =>
  all.flatMap(({ name, release }) => (release === previousRelease.version ? name : []))

/** A host that is down gets no request, so its release does not matter. @throws Refusal */
export async function requireSupportedHosts(hosts: Hosts): Promise<void> {
  if (hosts.all.every(isSupported)) return
  const texts = unsupportedHostTexts(await hosts.reachable())
  if (texts.length > 0) throw new Refusal(texts.join('\n'))
}

export const unsupportedHostTexts = (hosts: readonly Host[]): string[] =>
  hosts
    .filter((host) => !isSupported(host))
    .map(
      ({ name, release }) =>
        `${name} runs Rollcall ${release}, but this plugin needs ${previousRelease.version} or later. Run "docker rollcall host upgrade ${name}".`,
    )
