/** The virtual machine joins the cluster of the simulated hosts. */
import assert from 'node:assert/strict'
import { addresses, until } from '../../../docker/hosts.ts'
import { assertMentions } from '../../../mentions.ts'
import { docker, hosts, network, run, save, saved, sshFolder } from '../cluster.ts'
import { inventory } from '../inventory.ts'

export function joiningTests(): void {
  it('starts from Debian 13 with systemd, cgroup v2, AppArmor and ufw', () => {
    assertMentions(run('host3', 'ufw status verbose'), 'deny (incoming)', 'deny (routed)')
    const format =
      '{{.OperatingSystem}}, Linux {{.KernelVersion}}, Docker {{.ServerVersion}}, cgroup v{{.CgroupVersion}} {{.CgroupDriver}}, {{.SecurityOptions}}'
    const system = docker('host3', `info --format '${format}'`)
    console.log(`      ${system}`)
    assertMentions(system, 'trixie', 'cgroup v2 systemd', 'apparmor')
    // Docker writes its configuration file when the user first selects a context, and keeps the file.
    run('host3', `install -D -m 600 /dev/stdin .docker/config.json <<<'{}'`)
    save('inventory', inventory().join('\n'))
  })

  it('forms a cluster of the other hosts', async () => {
    const output = run('host1', network.script('host1', 'join.sh --secure --network'))
    network.managementToken = /Management token.*: (\S+)/.exec(output)?.[1] ?? assert.fail(output)
    save('token', network.managementToken)
    run('host2', network.script('host2', await network.joinWords('host1', addresses.host1)))
  })

  it("adds the machine, with the kernel's WireGuard", async () => {
    const unpack = `${sshFolder}/bin/ssh host3 'mkdir -p /opt/rollcall && tar -xmC /opt/rollcall'`
    run('host1', `tar -cC ${network.script('host3', '..')} . | ${unpack}`)
    network.managementToken = saved('token')
    run('host3', `/opt/rollcall/scripts/${await network.joinWords('host1', addresses.host1)}`)
    hosts.untilVotingAndSaved()
    await until('the tunnel is up', () => run('host3', 'ip -brief link show up type wireguard').startsWith('rollcall '))
  })

  it("samples the machine's containers in cgroup v2", async () => {
    const request = `curl -fsS -H 'X-Consul-Token: ${saved('token')}' http://127.0.0.1:8400/metrics | grep ^rollcall_container`
    for (const metric of ['cpu_used_cores', 'memory_used_bytes'])
      await until(
        `the agent's container has a positive ${metric}`,
        () => Number(new RegExp(`${metric}.*rollcall-registry-1.* (\\S+)`).exec(run('host3', request))?.[1]) > 0,
      )
  })
}
