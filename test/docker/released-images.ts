/** Images of the previous release, from its recording in test/released. */
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { previousRelease, recordedFile } from '../released/releases.ts'
import type { Hosts } from './hosts.ts'

const archive = recordedFile(previousRelease.commit, 'images.tar.gz')

/** Builds these images with the tag `released` on the first host, and copies them to the others. */
export function buildReleasedImages(hosts: Hosts, images: readonly string[]): void {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'rollcall-released-images-'))
  hosts.must(['tar', '-xzf', archive, '-C', folder.path])
  for (const image of images) {
    const build = `docker build -q -f compose/Dockerfile --target ${image} -t rollcall/${image}:released`
    hosts.type('host1', `cd ${folder.path} && chmod -R a+rX . && tar -c . | DOCKER_BUILDKIT=0 ${build} - 2>&1`)
  }
  hosts.copyImages(...images.map((image) => `${image}:released`))
}

/** Replaces the Compose files in a host's copy of the repository with those of the previous release. */
export function copyReleasedComposeFiles(hosts: Hosts, folder: string): void {
  hosts.must(['tar', '-xzf', archive, '-C', folder, '--wildcards', 'compose/*.yml'])
}
