/**
 * Debian's docker-registry on the switch of the test hosts, with TLS, so that no engine needs a restart. Images are pushed over HTTP and
 * leave no trace on any engine. Each image has BusyBox and the file /version, and stops immediately.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { type Hosts, until } from '../hosts.ts'

const ip = '10.0.77.1'
const address = `${ip}:5443`
export const repository = `${address}/app`
/** All images have this label, and containers inherit it. */
export const sequenceLabel = 'test.sequence'

interface Descriptor {
  mediaType: string
  digest: string
  size: number
}
type Layer = { descriptor: Descriptor; diffId: string }

const manifestType = 'application/vnd.oci.image.manifest.v1+json'
const digestOf = (content: Buffer): string => `sha256:${createHash('sha256').update(content).digest('hex')}`

export class ImageRegistry {
  readonly #hosts: Hosts
  readonly #folder: string
  readonly #certificate: string
  readonly #namespace: string
  readonly #baseLayers: Layer[] = []
  /** By version. */
  readonly #manifests = new Map<string, string>()
  #server: ChildProcess | undefined

  constructor(hosts: Hosts, folder: string) {
    this.#hosts = hosts
    this.#folder = folder
    // BuildKit caches the certificate, so the certificate lasts as long as the hosts.
    this.#certificate = join(hosts.disk('host1'), 'image-registry.pem')
    this.#namespace = `--net=/run/netns/${hosts.set}-switch`
  }

  /** @param configDirectories /etc/docker of each engine that must trust the registry */
  async start(configDirectories: string[]): Promise<void> {
    const [key, config] = [`${this.#certificate}.key`, join(this.#folder, 'config.yml')]
    mkdirSync(this.#folder)
    const request = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=registry -addext subjectAltName=IP:${ip}`
    if (!existsSync(this.#certificate))
      this.#hosts.must([...request.split(' '), '-keyout', key, '-out', this.#certificate])
    for (const directory of configDirectories) cpSync(this.#certificate, join(directory, 'certs.d', address, 'ca.crt'))
    const storage = { filesystem: { rootdirectory: this.#folder } }
    const http = { addr: address, tls: { certificate: this.#certificate, key } }
    writeFileSync(config, JSON.stringify({ version: '0.1', storage, http }))
    this.#hosts.must(['docker-registry', '--version'])
    this.#server = spawn('nsenter', [this.#namespace, 'docker-registry', 'serve', config], { stdio: 'ignore' })
    await until('the image registry responds', () => this.#request('GET', '/v2/'))
    const busybox = this.#hosts.must(['test/docker/debian-image.sh', 'busybox-static']).trim()
    this.#hosts.must(['tar', '-xf', busybox, '-C', this.#folder, './usr/bin/busybox'])
    this.#baseLayers.push(this.#uploadLayer('usr'))
    this.push('base', 'base')
  }

  stop(): void {
    this.#server?.kill()
  }

  /** Moves a tag. The same version is always the same image. */
  push(tag: string, version: string): void {
    const manifest = this.#manifests.get(version) ?? this.#uploadImage(version)
    this.#manifests.set(version, manifest)
    this.#request('PUT', `/v2/app/manifests/${tag}`, manifest, manifestType)
  }

  /** @returns the manifest */
  #uploadImage(version: string): string {
    writeFileSync(join(this.#folder, 'version'), version)
    const layers = [...this.#baseLayers, this.#uploadLayer('version')]
    const image = {
      os: 'linux',
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      created: new Date().toISOString(),
      config: { Cmd: ['busybox', 'sleep', '1d'], StopSignal: 'SIGKILL', Labels: { [sequenceLabel]: 'true' } },
      rootfs: { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) },
      history: layers.map(() => ({ created: new Date().toISOString() })),
    }
    return JSON.stringify({
      schemaVersion: 2,
      mediaType: manifestType,
      config: this.#uploadBlob('application/vnd.oci.image.config.v1+json', Buffer.from(JSON.stringify(image))),
      layers: layers.map(({ descriptor }) => descriptor),
    })
  }

  #uploadLayer(path: string): Layer {
    const file = join(this.#folder, 'layer.tar')
    this.#hosts.must(['tar', '-cf', file, '-C', this.#folder, path])
    const archive = readFileSync(file)
    const descriptor = this.#uploadBlob('application/vnd.oci.image.layer.v1.tar+gzip', gzipSync(archive))
    return { descriptor, diffId: digestOf(archive) }
  }

  #uploadBlob(mediaType: string, content: Buffer): Descriptor {
    const response = this.#request('POST', '/v2/app/blobs/uploads/')
    const location = /^location: (\S+)/im.exec(response)?.[1] ?? assert.fail(response)
    const digest = digestOf(content)
    this.#request('PUT', `${location}&digest=${digest}`, content)
    return { mediaType, digest, size: content.length }
  }

  /** @returns the response with its headers */
  #request(method: string, path: string, input: Buffer | string = '', type = 'application/octet-stream'): string {
    const curl = ['curl', '-fisS', '--noproxy', '*', '--cacert', this.#certificate, '--data-binary', '@-']
    const request = ['-X', method, '-H', `Content-Type: ${type}`, new URL(path, `https://${address}`).href]
    return execFileSync('nsenter', [this.#namespace, ...curl, ...request], { input, encoding: 'utf8', stdio: 'pipe' })
  }
}
