import assert from 'node:assert/strict'
import { matchSnapshot } from '../../../../../test/snapshot.ts'
import { composeRequest } from '../../../../test/proxy-bench.ts'
import { runningTable } from './tables.ts'

describe('the table after up', () => {
  it('shows the hosts, states and URLs of each service', () => {
    const container = (host: string, service: string, ports: string[], State = 'running', Status = 'Up') => {
      const Ports = ports.map((port) => {
        const [IP, published, target, Type = 'tcp'] = port.split(' ')
        return { IP, PublicPort: Number(published), PrivatePort: Number(target), Type }
      })
      const labels = Object.entries({ project: 'shop', service, oneoff: 'False' })
      const Labels = Object.fromEntries(labels.map(([name, value]) => [`com.docker.compose.${name}`, value]))
      return { host, container: { Labels, Ports, State, Status } as never }
    }
    const containers = [
      container('host1', 'nginx', ['0.0.0.0 80 80', ':: 80 80', '0.0.0.0 443 443', '0.0.0.0 443 443 udp']),
      container('host2', 'web', ['0.0.0.0 8443 3000']),
      container('host1', 'web', []),
      container('host1', 'web', []),
      container('host2', 'db', ['127.0.0.1 15432 5432']),
      container('host1', 'migrate', [], 'exited', 'Exited (0) 3 seconds ago'),
    ]
    const hosts = [
      { name: 'host1', address: 'shop.example.com' },
      { name: 'host2', address: 'fd00::2' },
    ]
    matchSnapshot(runningTable(containers, hosts as never))
  })

  it("shows a site's URL instead of the ports that Docker has chosen", () => {
    const { Labels } = composeRequest('web', {
      labels: { 'traefik.http.routers.blog.rule': 'Host(`blog.example.com`)' },
    })
    const Ports = [32_768, 8080].map((PublicPort) => ({ PublicPort, PrivatePort: 80, Type: 'tcp' }))
    const text = runningTable([{ host: 'host1', container: { Labels, Ports, State: 'running' } as never }], [])
    assert.deepEqual(text.match(/http[^,]+/g), ['http://host1:8080', 'https://blog.example.com'])
  })
})
