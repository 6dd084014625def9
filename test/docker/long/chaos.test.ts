/** One round as part of the Docker tests. `scripts/soak.sh chaos [MINUTES]` sets CHAOS to run longer, at about a round a minute. */
import { Chaos } from '../chaos.ts'
import { startDockerHosts } from '../docker-host.ts'

const minutes = Number(process.env.CHAOS ?? 0)
/** Duration of the random actions before each quiet phase. */
const seconds = minutes > 0 ? 50 : 15
const seed = Number(process.env.SEED ?? (minutes > 0 ? Date.now() % 1_000_000 : 1))

describe('three engines, agents and registrators to which everything happens', () => {
  it(`every catalog is what the engines have when it is silent (SEED=${seed})`, async () => {
    const { hosts, down } = await startDockerHosts(`chaos-${process.pid}`, 3)
    try {
      const chaos = new Chaos(hosts, seed)
      await chaos.begin()
      const begun = performance.now()
      const elapsed = () => (performance.now() - begun) / 60_000
      do {
        const { done, containers, exactAfter, late } = await chaos.round(seconds)
        if (minutes === 0) continue
        const what = [...done].map(([name, count]) => `${name} ${count}`).join(', ')
        const exact = `exact after ${exactAfter.toFixed(1)} s${late === '' ? '' : ` (before: ${late})`}`
        console.log(`${elapsed().toFixed(1)} min: ${containers} services, ${exact}; ${what}`)
      } while (elapsed() < minutes)
    } finally {
      await down()
    }
  })
})
