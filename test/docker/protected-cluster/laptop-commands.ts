/** `docker rollcall status` and `ui` with the deploy token, which `join.sh` has left on host1. */
import type { DeployCluster } from '../deploy/cluster.ts'
import { until } from '../hosts.ts'

export const withDeployToken =
  'CONSUL_HTTP_TOKEN=$(docker exec -u 10001 rollcall-registry-1 cat /data/deploy-token) CONSUL_HTTP_ADDR='

/** The HTML of a page that `docker rollcall ui` serves. */
export async function uiPage(cluster: DeployCluster, path: string): Promise<string> {
  const ui = await cluster.background(`${withDeployToken} docker rollcall ui --no-open`)
  try {
    const url = await until('the URL of the web UI', () => /^http:\S+(?=\n)/m.exec(ui.output())?.[0])
    return await cluster.type(`curl -fsS --noproxy '*' ${url}${path}`)
  } finally {
    await ui.stop()
  }
}
