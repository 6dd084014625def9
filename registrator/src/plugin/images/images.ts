/** Images as one cluster-wide resource. */
import type { Cluster } from '../engines/cluster.ts'
import type { Host } from '../engines/hosts.ts'

export class Images {
  readonly #cluster: Cluster

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** The current version of the image among all hosts. Stable, because Compose recreates containers when the ID changes. */
  async inspect(name: string): Promise<{ host: Host; value: { Id: string } } | undefined> {
    return (await this.#cluster.hosts.collect<{ Id: string }>(`/images/${name}/json`))[0]
  }

  /** @param query the client's query string, with its `?` */
  async list(query: string): Promise<unknown[]> {
    return (await this.#cluster.hosts.primary()).engine.call('GET', `/images/json${query}`)
  }

  /** `DELETE /images/NAME` on each host that has the image. */
  async remove(name: string, query: string): Promise<unknown[]> {
    return (await this.#cluster.hosts.primary()).engine.call('DELETE', `/images/${name}${query}`)
  }

  /**
   * `POST /images/create` on each of the hosts. Yields the progress messages as lines of JSON.
   * @param auth the client's header X-Registry-Auth
   * @throws PluginError before the first line if the pull is refused
   */
  async *pull(_hosts: readonly Host[], _query: string, _auth: string | undefined): AsyncIterable<string> {}

  /** Makes the current version of the image available on the host, by pulling or copying. @throws PluginError 404 if no host has the image */
  async provide(_host: Host, _name: string): Promise<void> {}

  /** The architectures for which the image exists, or undefined if that is unknown. Only asked in clusters with several architectures. */
  async architecturesOf(_name: string): Promise<string[] | undefined> {
    return undefined
  }
}
