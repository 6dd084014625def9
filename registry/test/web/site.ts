/** The fixtures of the web page's tests: a browser, a cluster in use, and a single agent. */
import type { Browser } from 'playwright-core'
import { Cluster, type Host } from '../processes/cluster.ts'
import { SampleCluster } from './sample-cluster.ts'

export class Site {
  readonly browser: Browser
  readonly sample = new SampleCluster()
  readonly #alone = new Cluster(1)

  constructor(browser: Browser) {
    this.browser = browser
  }

  async start(): Promise<void> {
    this.alone.start('-server', '-bootstrap')
    await Promise.all([this.sample.start(), this.#alone.settled()])
  }

  /** An agent of the cluster in use. */
  get agent(): Host {
    return this.sample.cluster.host(1)
  }

  /** An agent that is a cluster by itself, and has no service until a test gives it some. */
  get alone(): Host {
    return this.#alone.host(1)
  }

  async end(): Promise<void> {
    await this.browser.close()
    await Promise.all([this.sample.end(), this.#alone.end()])
  }
}
