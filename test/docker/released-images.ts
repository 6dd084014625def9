/** Images of a released commit, from what test/released keeps of it. */
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { releasedAgent } from '../released/program.ts'
import { type Hosts, root } from './hosts.ts'

/** The base image of the releases up to 0.8.0. */
const formerBase = 'node:24-bookworm-slim'

/** Gives host1 a stand-in for that image: today's base image with Node.js 24. */
function buildFormerBase(hosts: Hosts): void {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-released-base-'))
  try {
    const download = 'cd "$0" && tar -xzf "$(npm pack --silent "$1")" --strip-components=2 package/bin/node'
    hosts.must(['sh', '-ec', download, folder, `node-linux-${process.arch}@24.21.0`])
    writeFileSync(join(folder, 'Dockerfile'), 'FROM node:26-bookworm-slim\nCOPY node /usr/local/bin/node\n')
    hosts.type('host1', `tar -cC ${folder} Dockerfile node | DOCKER_BUILDKIT=0 docker build -q -t ${formerBase} -`)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/**
 * Builds these images with the tag `released` on the first host, and copies them to the others.
 * @returns the text of the commit's compose.yml
 */
export function buildReleasedImages(hosts: Hosts, commit: string, images = ['registry', 'registrator']): string {
  const folder = mkdtempSync(join(tmpdir(), 'rollcall-released-images-'))
  try {
    hosts.must(['tar', '-xzf', archive(commit), '-C', folder])
    if (readFileSync(join(folder, 'compose/Dockerfile'), 'utf8').includes(formerBase)) buildFormerBase(hosts)
    // The archive of the first release has no agent.
    if (!existsSync(join(folder, 'dist/registry.mjs'))) {
      mkdirSync(join(folder, 'dist/registry-parts'))
      copyFileSync(releasedAgent(commit), join(folder, 'dist/registry.mjs'))
    }
    for (const image of images) {
      const build = `docker build -q -f compose/Dockerfile --target ${image} -t rollcall/${image}:released`
      hosts.type('host1', `cd ${folder} && chmod -R a+rX . && tar -c . | DOCKER_BUILDKIT=0 ${build} - 2>&1`)
    }
    hosts.copyImages(...images.map((image) => `${image}:released`))
    return hosts.must(['cat', join(folder, 'compose/compose.yml')])
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Replaces the Compose files in a host's copy of the repository with those of the commit. */
export function copyReleasedComposeFiles(hosts: Hosts, commit: string, folder: string): void {
  hosts.must(['tar', '-xzf', archive(commit), '-C', folder, '--wildcards', 'compose/*.yml'])
}

function archive(commit: string): string {
  return join(root, 'test/released', commit, 'images.tar.gz')
}
