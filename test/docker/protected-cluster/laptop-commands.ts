/** `docker rollcall status` and `ui` with a laptop's token, which host1 issues for its agent's token. */
import type { DeployCluster } from '../deploy/cluster.ts'
import { until } from '../hosts.ts'

const agentToken = '$(docker exec -u 10001 rollcall-registry-1 cat /data/security/tokens/agent)'
const request = `curl -fsS --noproxy '*' -X PUT -H "X-Consul-Token: ${agentToken}" -d '{"Name":"ann@laptop","Kind":"laptop"}' http://127.0.0.1:8500/v1/rollcall/people`

export const withDeployToken = `CONSUL_HTTP_TOKEN=$(${request} | grep -oE '[0-9a-f-]{36}') CONSUL_HTTP_ADDR=`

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
