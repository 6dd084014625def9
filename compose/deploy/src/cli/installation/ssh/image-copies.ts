/** Gives hosts Rollcall's images. One host of each architecture builds or has the images, and the copies pass through this machine. */
import { command, docker, type Outcome, pipeFrom } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { linesOf } from 'rollcall-installer/lib/text'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { imageKeys } from 'rollcall-installer/remote/delivery'
import type { ExaminedHost } from 'rollcall-installer/remote/facts'
import { baseImage, updatedLabel } from 'rollcall-installer/remote/image-updates'
import { type HostRelease, imageLabel } from './host-release.ts'

const byArchitecture = (hosts: readonly ExaminedHost[]): [ExaminedHost, ...ExaminedHost[]][] =>
  [...Map.groupBy(hosts, ({ architecture }) => architecture).values()] as [ExaminedHost][]
const tagOf = (name: string): string => `rollcall/${name}:latest`

export const pullIfMissing = ({ machine }: ExaminedHost, image: string): Promise<Outcome> =>
  machine.run(command`sh -c 'docker image inspect "$0" >/dev/null 2>&1 || timeout 600 docker pull -q "$0"' ${image}`)

/** Replaces images that were built from other sources. */
export async function installRelease(
  release: HostRelease,
  hosts: readonly ExaminedHost[],
  names: readonly string[],
  { fetchesUpdates = false } = {},
): Promise<void> {
  // containerd's image store deletes an image that loses its last tag, and a rollback needs that image.
  const keep = command`sh -c 'for each; do [ -z "$(docker ps -aq --filter ancestor=rollcall/$each)" ] || docker tag rollcall/$each rollcall/$each:before-build; done' sh ${names}`
  await inParallel(
    hosts.filter(({ agent }) => agent),
    ({ machine }) => machine.must('keep the images for a rollback', keep),
  )
  await inParallel(byArchitecture(fetchesUpdates ? await latestFirst(hosts) : hosts), async ([source, ...targets]) => {
    if (fetchesUpdates) await release.updateImages?.(source, names)
    // A host usually gets the base image faster from a registry than from this machine.
    const pulls = targets.map(
      async (host) =>
        release.sources && !host.agent && (await acceptsPartialArchives(host)) && pullIfMissing(host, baseImage()),
    )
    await Promise.all([release.installImages(source, names), ...pulls])
    await copyImages(source, targets, names)
  })
}

/** If the first host cannot get updates, its images must not replace images that were updated later. */
async function latestFirst(hosts: readonly ExaminedHost[]): Promise<ExaminedHost[]> {
  const dated = await inParallel(hosts, async (host) => ({
    host,
    date: await imageLabel(host, 'registry', updatedLabel),
  }))
  return dated.toSorted((a, b) => b.date.localeCompare(a.date)).map(({ host }) => host)
}

/** The hosts get the release that the members run. A member keeps the images that it has. */
export async function shareImages(
  members: readonly ExaminedHost[],
  hosts: readonly ExaminedHost[],
  names: readonly string[],
  findRelease: () => HostRelease,
): Promise<void> {
  await inParallel(byArchitecture([...new Set([...members, ...hosts])]), async (group) => {
    const present = new Map(
      await inParallel(
        group,
        async (host) => [host, host.cluster ? await imageKeys(host.machine, names) : undefined] as const,
      ),
    )
    const lacking = (host: ExaminedHost): string[] => names.filter((name) => !present.get(host)?.has(name))
    const [source = group[0]] = group.toSorted((a, b) => lacking(a).length - lacking(b).length)
    const targets = group.filter((host) => hosts.includes(host) && lacking(host).length > 0)
    if (targets.length > 0 && lacking(source).length > 0) {
      const release = findRelease()
      if (
        release.sources &&
        release.sources !== (await imageLabel(members[0] ?? source, 'registry', 'rollcall.sources'))
      )
        fail(
          `no member has the image rollcall/${lacking(source)[0]} for ${source.architecture}, and this plugin is of another build than the cluster; run "docker rollcall host upgrade" first`,
        )
      await release.installImages(source, lacking(source))
    }
    for (const [list, alike] of Map.groupBy(targets, (host) => lacking(host).join()))
      await copyImages(source, alike, list.split(','))
  })
}

/** The classic image store skips the layers that it has. containerd's store would keep an image that it cannot save again. */
const acceptsPartialArchives = async ({ machine }: ExaminedHost): Promise<boolean> =>
  (await machine.run(docker`info --format {{.Driver}}`)).text === 'overlay2'

const layersOf = async ({ machine }: ExaminedHost, images: readonly string[]): Promise<string[][]> =>
  linesOf((await machine.run(docker`image inspect --format '{{json .RootFS.Layers}}' ${images}`)).text).flatMap(
    (line) => (line.startsWith('[') ? [JSON.parse(line)] : []),
  )

/** The files of the layers that a host has below the same layers. One file may serve several images. */
export function needlessLayerFiles(
  images: readonly { layers: string[]; files: string[] }[],
  present: readonly string[][],
): string[] {
  const needed = images.flatMap(({ layers, files }) =>
    files.filter(
      (_, at) =>
        !present.some((other) => at < layers.length && `${other.slice(0, at + 1)}` === `${layers.slice(0, at + 1)}`),
    ),
  )
  return [...new Set(images.flatMap(({ files }) => files))].filter((file) => !needed.includes(file))
}

async function copyImages(
  source: ExaminedHost,
  hosts: readonly ExaminedHost[],
  names: readonly string[],
): Promise<void> {
  const [own, ...keys] = await inParallel(
    [source, ...hosts],
    async ({ machine }) => `${[...(await imageKeys(machine, names))]}`,
  )
  const targets = hosts.filter((_, index) => keys[index] !== own)
  if (targets.length === 0) return
  const tags = names.map(tagOf)
  const folder = `${source.folder}/.images`
  try {
    const unpack = command`bash --norc -eo pipefail -c 'rm -rf "$0"; mkdir -p "$0"; docker save "$@" | tar -xC "$0"; echo; tr -d "\\n" <"$0/manifest.json"' ${folder} ${tags}`
    const manifest: { RepoTags: string[] | null; Layers: string[] }[] = JSON.parse(
      linesOf(await source.machine.must('save the images', unpack)).at(-1) ?? '',
    )
    const layers = await layersOf(source, tags)
    const images = manifest.map(({ RepoTags, Layers }) => ({
      files: Layers,
      layers: layers[tags.indexOf(RepoTags?.[0] ?? '')] ?? [],
    }))
    await inParallel(targets, async (target) => {
      const send = (omitted: string[]): Promise<Outcome> => {
        const pack = command`bash --norc -eo pipefail -c 'cd "$0"; tar -c "$@" * | gzip -1' ${folder} ${omitted.map((file) => `--exclude=${file}`)}`
        return pipeFrom(source.machine.spawn(pack), (input) => target.machine.run(docker`load -q`, { input }))
      }
      const omitted = (await acceptsPartialArchives(target))
        ? needlessLayerFiles(images, await layersOf(target, [baseImage(), ...tags]))
        : []
      if (omitted.length === 0 || !(await send(omitted)).ok)
        target.machine.check(`load the images of ${source.name}`, await send([]))
    })
  } finally {
    await source.machine.run(command`rm -rf ${folder}`)
  }
}
