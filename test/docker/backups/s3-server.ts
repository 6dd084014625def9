/** An S3 server with one bucket, in the network of the Docker hosts. */
import { type ChildProcess, spawn } from 'node:child_process'
import { mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { type Hosts, until } from '../hosts.ts'
import { behindSwitch } from '../traefik.ts'

const address = '10.0.77.1:9000'
const [keyId, secretKey] = ['shop', 's3cr3t-of-the-shop']

export class S3Server {
  readonly url: string = `s3:http://${address}/backups`
  /** As `NAME=VALUE` words. */
  readonly credentials: string = `AWS_ACCESS_KEY_ID=${keyId} AWS_SECRET_ACCESS_KEY=${secretKey}`
  /** The directory that has each object of the bucket as a file. */
  readonly bucket: string
  readonly #hosts: Hosts
  #process: ChildProcess | undefined

  constructor(hosts: Hosts) {
    this.#hosts = hosts
    this.bucket = `${dirname(hosts.disk('host1'))}/s3/backups`
  }

  async start(): Promise<void> {
    const hosts = this.#hosts
    mkdirSync(this.bucket, { recursive: true })
    const rclone = [hosts.must(['scripts/tools/peer-s3.sh']).trim(), 'serve', 's3', dirname(this.bucket)]
    const options = ['--config=/dev/null', `--addr=${address}`, `--auth-key=${keyId},${secretKey}`]
    this.#process = spawn('ip', ['netns', 'exec', `${hosts.set}-switch`, ...rclone, ...options], { stdio: 'ignore' })
    await until(
      'the S3 server responds',
      () => behindSwitch(hosts, 'curl', '-s', '--noproxy', '*', `http://${address}`).code === 0,
    )
  }

  /** A hanging server accepts connections, and does not respond. */
  setHanging(isHanging: boolean): void {
    this.#process?.kill(isHanging ? 'SIGSTOP' : 'SIGCONT')
  }

  stop(): void {
    this.#process?.kill()
  }
}
