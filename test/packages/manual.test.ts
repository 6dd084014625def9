/**
 * Types the blocks `console debian` of the manual as root on a Debian with systemd, page by page, and compares what comes out. The shell is in
 * a folder with the files of a release. A page that does not install the package begins with it.
 */
import { pages } from '../manual/pages.ts'
import { type Shell, typeStep } from '../manual/type-step.ts'
import { DebianMachine } from './debian-machine.ts'
import { canMakePackages, debianPackages, explainSkip, versions } from './debian-packages.ts'

const install = `apt install ./rollcall_${versions[0]}_amd64.deb`

/** Prepares a host as in the examples: its address, and the local packages, with apt answering yes by itself. */
const preparation = `
ip address add 10.0.77.22/32 dev lo
echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/99-yes
mkdir -p /root/release && ln -s /packages/* /root/release`

describe('the manual, typed on a Debian without Docker', () => {
  let machine: DebianMachine | undefined
  const shell: Shell = {
    type: (command) =>
      (machine as DebianMachine).run('bash', '--norc', '-c', `exec 2>&1 </dev/null; cd /root/release; ${command}`),
  }

  beforeEach(async function () {
    if (!canMakePackages()) {
      explainSkip('there is no dpkg-deb here')
      return this.skip()
    }
    const booting = new DebianMachine(await debianPackages())
    const reason = await booting.booted()
    if (reason === true) {
      machine = booting
      await machine.do('sh', '-ec', preparation)
      return
    }
    await booting.end()
    explainSkip(`systemd does not run here: ${reason}`)
    this.skip()
  })
  afterEach(async () => {
    await machine?.end()
    machine = undefined
  })

  for (const page of pages) {
    const steps = page.steps.filter(({ host }) => host === 'debian')
    if (steps.length === 0) continue
    it(`${page.path} says what comes out`, async () => {
      if (!steps.some(({ command }) => command === install))
        await machine?.do('sh', '-c', `cd /root/release; ${install}`)
      for (const step of steps) await typeStep(step, shell, page.path)
    })
  }
})
