/**
 * The plugin's only check of a host's release. All other code assumes that each host has at least `minimumRelease`. The commands that show the
 * cluster, and those that upgrade or remove a host, skip the check.
 */
import { Refusal } from '../model/errors.ts'
import type { Host, Hosts } from './hosts.ts'

const minimumRelease = '0.9.0'

export const isSupported = ({ release = minimumRelease }: Host): boolean =>
  release.localeCompare(minimumRelease, 'en', { numeric: true }) >= 0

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
        `${name} runs Rollcall ${release}, but this plugin needs ${minimumRelease} or later. Run "docker rollcall host upgrade ${name}".`,
    )
