/** Creates a container on one engine, with all its networks and with the files that Compose would write into it. */
import { posix } from 'node:path'
import { Readable } from 'node:stream'
import { buffer } from 'node:stream/consumers'
import { readTar, type TarEntry, writeTar } from 'registry/tar'
import type { ContainerRequest, CreatedContainer } from '../model/docker-shapes.ts'
import type { InjectedFile } from '../model/revision.ts'
import { compareApiVersions, type Engine } from './engine.ts'

/** The first version of Docker's API that creates a container with several networks. */
const severalNetworksVersion = '1.44'

export async function createWithNetworks(
  engine: Engine,
  path: string,
  request: ContainerRequest,
): Promise<CreatedContainer> {
  const endpoints = request.NetworkingConfig?.EndpointsConfig ?? {}
  const isSplit = Object.keys(endpoints).length > 1 && compareApiVersions(engine.apiVersion, severalNetworksVersion) < 0
  const later = Object.entries(endpoints).filter(([network]) => isSplit && network !== request.HostConfig.NetworkMode)
  for (const [network] of later) delete endpoints[network]
  const created = await engine.call<CreatedContainer>('POST', path, request)
  await orRemove(engine, created.Id, async () => {
    for (const [network, settings] of later) await engine.containers.connect(created.Id, network, settings)
  })
  return created
}

/** Removes the new container after a failure. */
export function injectFiles(engine: Engine, id: string, files: readonly InjectedFile[]): Promise<void> {
  return orRemove(engine, id, async () => {
    for (const file of files) {
      const body = Readable.from([await buffer(writeTar(entriesFromRoot(file)))])
      const headers = { 'content-type': 'application/x-tar' }
      await buffer(await engine.stream({ method: 'PUT', path: `/containers/${id}/archive?path=/`, headers, body }))
    }
  })
}

/** Docker extracts an archive only into an existing directory, but creates the parents of an entry. */
async function* entriesFromRoot({ path, archive }: InjectedFile): AsyncIterable<TarEntry> {
  for await (const { header, content } of readTar([Buffer.from(archive, 'base64')])) {
    const name = posix.join(posix.dirname(path), header.name).slice(1)
    yield { header: { ...header, name, pax: header.pax ? { ...header.pax, path: name } : null }, content }
  }
}

async function orRemove(engine: Engine, id: string, work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (error) {
    await engine.containers.remove(id).catch(() => {})
    throw error
  }
}
