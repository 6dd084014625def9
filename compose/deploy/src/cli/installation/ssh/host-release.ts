/** The files and images for hosts: from the npm package, whose images a host builds, or from a release archive. */
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import type { Readable } from 'node:stream'
import { printError } from 'registrator/print'
import { parseJsonText } from 'registry/json-text'
import { rollcallVersion } from 'registry/versions'
import { type Command, command, docker, type Outcome, pipeFrom } from 'rollcall-installer/lib/command'
import { fail } from 'rollcall-installer/lib/errors'
import { isTooOld, previousRelease } from 'rollcall-installer/lib/upgrade-check'
import { inParallel } from 'rollcall-installer/lib/waiting'
import { buildNetworkOptions, checkContainersStart } from 'rollcall-installer/remote/build-host'
import { allImages, receiveFiles } from 'rollcall-installer/remote/delivery'
import type { ExaminedHost } from 'rollcall-installer/remote/facts'
import { baseImage, updateImages, withUpdates } from 'rollcall-installer/remote/image-updates'

export interface HostRelease {
  /** The hash of the sources. Unknown for an archive. */
  sources?: string
  installFiles(host: ExaminedHost): Promise<unknown>
  installImages(host: ExaminedHost, names: readonly string[]): Promise<unknown>
  /** Builds the images with security updates, unless the host cannot get them. An archive has finished images. */
  updateImages?(host: ExaminedHost, names: readonly string[]): Promise<unknown>
}

export const sayFor =
  ({ name }: ExaminedHost) =>
  (line: string): void =>
    printError(`  ${name}: ${line}`)

export const imageLabel = async ({ machine }: ExaminedHost, name: string, label: string): Promise<string> =>
  (await machine.run(docker`image inspect --format '{{index .Config.Labels "${label}"}}' rollcall/${name}`)).text

/** The variable and the format keep the metadata of macOS out. */
const sendFolder = (
  folder: string,
  mode: '-cf' | '-czf',
  consume: (input: Readable) => Promise<Outcome>,
): Promise<Outcome> =>
  pipeFrom(
    command`tar --format ${command`tar --version`.text().includes('bsdtar') ? 'gnutar' : 'gnu'} ${mode} - -C ${folder} .`.spawn(
      {
        env: { COPYFILE_DISABLE: '1' },
      },
    ),
    consume,
  )

const filesIn =
  (folder: string): HostRelease['installFiles'] =>
  async (host) =>
    host.machine.check(
      "install Rollcall's files",
      await sendFolder(folder, '-cf', (input) => receiveFiles(host, input)),
    )

export const findRelease = (archive: string | undefined): HostRelease =>
  archive ? archivedRelease(resolve(archive)) : packagedRelease()

function packagedRelease(): HostRelease {
  const folder = join(realpathSync(process.argv[1] ?? ''), '../../hosts')
  if (!existsSync(`${folder}/context/dist/sources`))
    fail(
      'this copy of the plugin has no files for hosts; install the npm package rollcall-VERSION.tgz, or pass --archive rollcall-docker-VERSION.tar. To upgrade a host from a clone, run scripts/upgrade.sh there',
    )
  const sources = readFileSync(`${folder}/context/dist/sources`, 'utf8').trim()

  async function build(host: ExaminedHost, name: string, options: Command): Promise<void> {
    const attempt = (buildKit: number): Promise<Outcome> =>
      sendFolder(`${folder}/context`, '-czf', (input) =>
        host.machine.run(
          command`env DOCKER_BUILDKIT=${buildKit} BUILDX_NO_DEFAULT_ATTESTATIONS=1 docker build --force-rm ${options} -f ${name}.Dockerfile -t rollcall/${name}
        --label rollcall.sources=${sources} --build-arg VERSION=${rollcallVersion} -`,
          { input },
        ),
      )
    // BuildKit is faster, but requires a plugin from Docker 23 on.
    if ((await attempt(1)).ok) return
    const outcome = await attempt(0)
    const advice =
      'The build needs free disk space, and downloads its base image and Debian packages. For hosts without internet access, pass --archive.'
    host.machine.check(
      `build the image rollcall/${name}`,
      outcome.status === 255 ? outcome : { ...outcome, all: `${outcome.all}\n${advice}` },
    )
  }

  async function buildAll(host: ExaminedHost, [first, ...others]: readonly string[]): Promise<void> {
    if (first === undefined) return
    // A member has proved that containers start.
    if (!host.isAgentRunning) await checkContainersStart(host.machine, baseImage())
    const options = command`${await buildNetworkOptions(host.machine)} --build-arg NODE_IMAGE=${await withUpdates(host.machine, baseImage())}`
    // The first build makes the stages that the other builds share.
    await build(host, first, options)
    await inParallel(others, (name) => build(host, name, options))
  }

  return {
    sources,
    installFiles: filesIn(`${folder}/files`),
    async installImages(host, names) {
      const labels = await inParallel(names, (name) => imageLabel(host, name, 'rollcall.sources'))
      await buildAll(
        host,
        names.filter((_, index) => labels[index] !== sources),
      )
    },
    updateImages: (host, names) =>
      updateImages(host.machine, {
        origin: baseImage(),
        dockerfile: readFileSync(`${folder}/context/compose/image/updates.Dockerfile`, 'utf8'),
        names,
        build: () => buildAll(host, names),
        say: sayFor(host),
      }),
  }
}

const versionIn = (manifest: string): string =>
  (parseJsonText(readFileSync(manifest, 'utf8')) as { version?: string }).version ?? ''

function archivedRelease(path: string): HostRelease {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-release-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  const { ok, errors } = command`tar -xf ${path} -C ${folder} rollcall/compose rollcall/scripts`.run()
  const manifest = `${folder}/rollcall/scripts/installer/package.json`
  if (!ok || !existsSync(manifest) || isTooOld(versionIn(manifest)))
    fail(
      `--archive: expected the file rollcall-docker-VERSION.tar of release ${previousRelease.version} or later, received "${path}"${errors && ` (${errors.split('\n')[0]})`}`,
    )
  return {
    installFiles: filesIn(`${folder}/rollcall`),
    async installImages({ machine, name, architecture }) {
      const forEachImage = (script: string): Promise<Outcome> =>
        machine.run(command`sh -c 'for each; do ${script}; done' sh ${allImages.map((image) => `rollcall/${image}`)}`)
      await forEachImage('docker tag $each $each:before-load')
      const load = pipeFrom(command`tar -xOf ${path} rollcall/images.tar.gz`.spawn(), (input) =>
        machine.run(docker`load -q`, { input }),
      )
      machine.check('load the images', await load)
      const built = await machine.must(
        'inspect the images',
        docker`image inspect --format {{.Architecture}} rollcall/registry`,
      )
      if (built !== architecture) await forEachImage('docker rmi $each; docker tag $each:before-load $each')
      await forEachImage('docker rmi $each:before-load')
      if (built !== architecture)
        fail(
          `the images of the archive are built for ${built}, but ${name} runs on ${architecture}; omit --archive, or use an archive for ${architecture}`,
        )
    },
  }
}
