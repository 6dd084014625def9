/** The first part of `scripts/soak.sh real-host`: a laptop sets up a virtual machine that has ufw, a user with sudo, and no Docker. */
import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { addresses, until } from '../docker/hosts.ts'
import { LaptopCluster } from '../docker/laptop-cluster.ts'
import { behindSwitch } from '../docker/traefik.ts'
import { assertMentions } from '../mentions.ts'
import { VirtualMachine } from './real-host/virtual-machine.ts'

describe('a rented server', () => {
  const cluster = new LaptopCluster('rented')
  const { hosts, folder } = cluster
  const machine = new VirtualMachine(hosts, folder)
  const edit = (path: string, change: (text: string) => string): void =>
    writeFileSync(`${folder}/${path}`, change(readFileSync(`${folder}/${path}`, 'utf8')))

  before(async () => {
    cluster.setUp()
    // The test logs in from the switch.
    edit('user.pub', (key) => key.replace(/^from=\S+ /, ''))
    if (!machine.exists) machine.create('bare')
    await cluster.type('npm install --global ./rollcall-*.tgz')
    // As in real-host/cluster.ts, the images get long timeouts and no health checks.
    const context = 'lib/node_modules/rollcall/hosts/context'
    hosts.must(['cp', 'test/soak/real-host/slow-machine.json', `${folder}/${context}`])
    for (const image of ['registry', 'registrator'])
      edit(
        `${context}/${image}.Dockerfile`,
        (text) => `${text}COPY slow-machine.json /etc/rollcall/\nHEALTHCHECK NONE\n`,
      )
    cluster.variables = 'ROLLCALL_TIMEOUT_SECONDS=300'
    await machine.powerOn()
  })
  after(() => cluster.stop())

  it('starts without Docker, and with systemd-resolved, AppArmor and ufw', () => {
    assert.equal(machine.run('command -v docker').code, 1)
    assert.equal(machine.run('systemctl is-active systemd-resolved apparmor ufw').output, 'active\nactive\nactive')
    assertMentions(machine.run('ufw status verbose').output, 'deny (incoming)')
  })

  it('becomes a member through init, which logs in as a user with sudo', async () => {
    const output = await cluster.operate('docker-rollcall init --yes root@host1 admin@host3')
    assertMentions(output, 'Install Docker', 'group "docker"', 'ufw', 'Connected to 2 of 2 hosts')
    assert.doesNotMatch(output, /warning|daemon\.json/i)
    assertMentions(machine.run('ufw status').output, addresses.host1, '51820')
    assertMentions(machine.run('docker info --format {{.SecurityOptions}}').output, 'apparmor')
  })

  it('returns from a reboot', async () => {
    machine.run('touch /run/before-reboot')
    await cluster.operate('docker rollcall host reboot --yes host3')
    assert.equal(machine.run('test ! -e /run/before-reboot && systemctl is-active rollcall-shutdown').code, 0)
  })

  it('hands port 80 from a service of systemd to Traefik', async () => {
    const unit = '[Service] "ExecStart=python3 -m http.server -d /srv 80" [Install] WantedBy=multi-user.target'
    machine.run(`printf '%s\\n' ${unit} >/etc/systemd/system/site.service && systemctl enable --now site`)
    await until('the site listens', () => machine.run('ss -Hltn sport 80').output !== '')
    const output = await cluster.operate('docker rollcall init --yes --with traefik --switch-over admin@host3')
    assertMentions(output, 'STOP python3', 'Connected to 2 of 2 hosts', 'further hosts')
    assert.equal(machine.run('systemctl is-active site; systemctl is-enabled site').output, 'inactive\ndisabled')
    assertMentions(behindSwitch(hosts, 'curl', '-s', '--noproxy', '*', addresses.host3).stdout, '404 page not found')
  })
})
