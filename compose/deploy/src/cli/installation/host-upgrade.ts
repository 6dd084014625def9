/** `docker rollcall host upgrade`: gives the hosts the release of this plugin or of an archive, one host at a time. */
import { print } from 'registrator/print'
import { rollcallVersion } from 'registry/versions'
import { command } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { phase } from 'rollcall-installer/lib/phases'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { allImages, imageKeys } from 'rollcall-installer/remote/delivery'
import { isSshTarget } from 'rollcall-installer/remote/machine'
import { rememberKeyFiles } from '../access/key-files.ts'
import { hostNamed } from '../commands/hosts.ts'
import { protectProjects } from '../commands/protect.ts'
import { examineMembers, withCluster } from './connected-cluster.ts'
import type { HostOptions } from './host-options.ts'
import { findRelease, type HostRelease, imageLabel } from './ssh/host-release.ts'
import { installRelease } from './ssh/image-copies.ts'
import { reviewAndApply } from './plan-review.ts'
import { examineServers, namesOf, parseServerAddress, runScript, type Server } from './servers.ts'

export async function upgradeHosts(options: HostOptions): Promise<number> {
  const {
    operands,
    values: { archive },
  } = options
  const release = findRelease(archive)
  // The plugin cannot connect to the oldest releases.
  const hasSshTargets = operands.some(isSshTarget)
  const hosts = hasSshTargets
    ? await examineServers(
        operands.map(parseServerAddress),
        '',
        async ({ agent }) =>
          agent || fail('the host has no agent; use "docker rollcall init" or "docker rollcall host add"'),
      )
    : await withCluster((cluster) => {
        for (const name of operands) hostNamed(cluster, name)
        return examineMembers(cluster, (name) => operands.length === 0 || operands.includes(name))
      })
  const present = await inParallel(hosts, async (host) => {
    const version = await imageLabel(host, 'registry', 'org.opencontainers.image.version')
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
    return imageKeys(host.machine)
  })
  const images = allImages.filter((name) => present.some((keys) => keys.has(name)))
  const phases = [
    phase(
      `${archive ? `Load the images of ${archive}` : `Build the images of release ${rollcallVersion}`}, and copy them to ${namesOf(hosts)}`,
      () => installRelease(release, hosts, images),
    ),
    ...hosts.map((host) =>
      phase(`Upgrade ${host.name}, as soon as the cluster can tolerate the restart of its agent`, () =>
        upgradeHost(host, release),
      ),
    ),
  ]
  // A standby starts the containers as its plan says, and an older plugin may have left out what a takeover needs.
  if (!hasSshTargets)
    phases.push(
      phase('Update the plans of the standbys and the scheduled jobs', async () => {
        await withCluster((cluster) => protectProjects(cluster))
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
      'Your containers keep running. A host whose new agent fails is rolled back.',
      ...notes,
    ])
  ) {
    await rememberKeyFiles(process.env)
    print(`Upgraded ${namesOf(hosts)}.`)
  }
  return 0
}

async function upgradeHost(server: Server, release: HostRelease): Promise<void> {
  const host = server.isClone ? { ...server, folder: `${server.folder}/.installed` } : server
  await release.installFiles(host)
  if (server.isClone)
    await host.machine.must(
      'link the settings',
      command`sh -ec 'cd "$0/compose"; echo "*" >../.gitignore
      for each in ../../compose/.env ../../compose/*; do [ -e "$(basename "$each")" ] || ln -s "$each" .; done' ${host.folder}`,
    )
  await runScript(host, 'join', command`--yes`)
}
