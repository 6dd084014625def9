/** `docker rollcall host upgrade`: gives the hosts the release of this plugin or of an archive, and security updates, one host at a time. */
import { print } from 'registrator/print'
import { rollcallVersion } from 'registry/versions'
import { fail } from 'rollcall-installer/lib/errors'
import { phase } from 'rollcall-installer/lib/phases'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { allImages } from 'rollcall-installer/remote/delivery'
import { isSshTarget } from 'rollcall-installer/remote/machine'
import { rememberKeyFiles } from '../access/key-files.ts'
import { requireMember } from '../commands/hosts.ts'
import { protectProjects } from '../commands/protect.ts'
import { examineMembers, quorumWarnings } from './connected-cluster.ts'
import { namesOf } from './host-machine.ts'
import type { HostOptions } from './host-options.ts'
import type { Laptop } from './laptop.ts'
import { reviewAndApply } from './plan-review.ts'
import { checkReleases } from './release-check.ts'
import { parseServerAddress } from './servers.ts'

export async function upgradeHosts(laptop: Laptop, options: HostOptions): Promise<number> {
  const {
    operands,
    values: { archive },
  } = options
  const release = laptop.findRelease(archive)
  // These targets need no connection to the cluster, which may be stopped.
  const hasSshTargets = operands.some(isSshTarget)
  const hosts = hasSshTargets
    ? await laptop.examineServers(operands.map(parseServerAddress), {
        check: async ({ agent }) =>
          agent || fail('the host has no agent; use "docker rollcall init" or "docker rollcall host add"'),
      })
    : await laptop.withCluster((cluster) => {
        for (const name of operands) requireMember(cluster, name)
        return examineMembers(laptop, cluster, (name) => operands.length === 0 || operands.includes(name))
      })
  await checkReleases(hosts, hosts)
  const present = await inParallel(hosts, async (host) => {
    const { version, names } = await host.machine.installedImages()
    if (!archive && version.localeCompare(rollcallVersion, 'en', { numeric: true }) > 0)
      fail(
        `${host.name} has release ${version}, which is newer than this plugin (${rollcallVersion}); install the newer npm package`,
      )
    if (!host.settings.NODE_NAME)
      fail(
        `cannot read ${host.folder}/compose/.env on ${host.name}; restore that file, or log in as the user who has installed Rollcall`,
      )
    if (!host.isFolderWritable) fail(`${host.user} cannot write to ${host.folder} on ${host.name}; log in as root`)
    if (host.freeMegabytes < 1000)
      fail(`${host.name} has ${host.freeMegabytes} MB free, but an upgrade needs 1000 MB; free some space`)
    return names
  })
  const images = allImages.filter((name) => present.some((names) => names.includes(name)))
  const phases = [
    phase(
      `${archive ? `Load the images of ${archive}` : `Build the images of release ${rollcallVersion} with security updates`}, and copy them to ${namesOf(hosts)}`,
      () => release.installImages(hosts, images, { fetchesUpdates: true }),
    ),
    ...hosts.map((host) =>
      phase(`Upgrade ${host.name}, as soon as the cluster can tolerate the restart of its agent`, () =>
        release.upgrade(host),
      ),
    ),
  ]
  // A standby starts the containers as its plan says, so the plans must come from this release too.
  if (!hasSshTargets)
    phases.push(
      phase('Update the plans of the standbys and the scheduled jobs', async () => {
        await laptop.withCluster((cluster) => protectProjects(cluster))
      }),
    )
  const notes = hosts
    .filter(({ isClone }) => isClone)
    .map(
      ({ name, folder }) =>
        `${name} was installed from the clone in ${folder}, which stays unchanged. The new scripts go to ${folder}/.installed, and use the same compose/.env. Until you update the clone, its own scripts would reinstall the old release.`,
    )
  if (
    await reviewAndApply(options, phases.flat(), [
      'Your containers keep running. A new agent or a new Traefik that fails is rolled back.',
      ...(await quorumWarnings(hosts, 'restarts its agent')),
      ...notes,
    ])
  ) {
    await rememberKeyFiles(process.env)
    print(`Upgraded ${namesOf(hosts)}.`)
  }
  return 0
}
