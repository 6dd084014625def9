/** The systemd units of a host in the private network. Nothing happens without root or systemd. */
import { existsSync, rmSync } from 'node:fs'
import { command, docker, showErrors } from '../lib/command.ts'
import { isRoot, textOf, writeUserFile } from './files.ts'
import type { Installation } from './installation.ts'
import { networkVolume } from './network-container.ts'
import { say, sayDetail } from './terminal.ts'

const routesUnit = 'rollcall-routes.service'
const shutdownUnit = 'rollcall-shutdown.service'
const pathOf = (unit: string): string => `/etc/systemd/system/${unit}`
const canManageUnits = (): boolean => isRoot() && existsSync('/run/systemd/system')
const systemctl = (...args: string[]): boolean => command`systemctl ${args}`.run(showErrors).ok

/**
 * Docker may start other containers before the network container, and their packets would follow the default route. The unit also
 * holds back the DNS queries of deployed containers, for a minute at most (`boot-hold.ts` of the registrator).
 */
const routesText = (folder: string): string => `[Unit]
Description=Block the addresses of Rollcall's private network outside its tunnel
# A network manager may delete routes while it starts.
After=network-online.target
Before=docker.service
ConditionPathExists=${folder}/network/private-key.routes

[Service]
Type=oneshot
WorkingDirectory=${folder}
ExecStart=/usr/bin/env ip -force -batch network/private-key.routes
ExecStart=-/bin/sh -c 'test ! -e /sys/class/net/rollcall && test -e network/private-key.hold && systemd-run --quiet --on-active=60 --timer-property=AccuracySec=1 /usr/bin/env ip rule flush priority 4210 && ip -force -batch network/private-key.hold'

[Install]
WantedBy=docker.service`

/**
 * Docker signals all containers at once, and a request that a proxy sends in that moment would fail.
 * - Unlike a signal from `docker kill`, this signal does not keep the container from starting at the next boot.
 * - If the first command reaches TimeoutStopSec, systemd skips the second.
 * - Root may have selected the context rollcall, whose proxy does not start during a shutdown.
 */
const shutdownText = (registrator: string): string => `[Unit]
Description=Drain the services of this Rollcall host before a shutdown
After=docker.service

[Service]
Type=oneshot
RemainAfterExit=yes
Environment=DOCKER_CONTEXT=default
ExecStop=-/usr/bin/env timeout 295 docker exec rollcall-recovery node /usr/local/lib/rollcall/recovery.mjs shutdown
ExecStop=-/usr/bin/env docker exec ${registrator} sh -c 'kill -USR2 -1; sleep 2'
TimeoutStopSec=300

[Install]
WantedBy=multi-user.target`

export function installUnits(host: Installation): void {
  if (!host.hasNetwork || !canManageUnits()) return
  const volume = networkVolume(host, 'data')
  const folder = volume && docker`volume inspect --format {{.Mountpoint}} ${volume}`.text()
  if (folder)
    install(
      routesUnit,
      routesText(folder.replaceAll('%', '%%')),
      'blocks the addresses of the private network at boot, until the tunnel is up',
      'After a reboot, traffic of containers might leave this host unencrypted until the network container has started',
    )
  const registrator = host.containerName('registrator')
  if (/^[\w.-]+$/.test(registrator))
    install(
      shutdownUnit,
      shutdownText(registrator),
      'moves requests to other hosts before this host shuts down',
      'A reboot might fail a few requests',
    )
}

function install(unit: string, body: string, purpose: string, risk: string): void {
  const path = pathOf(unit)
  const text = `# Written by scripts/join.sh, and removed by scripts/leave.sh.\n${body}\n`
  if (textOf(path) === text && systemctl('is-enabled', '--quiet', unit)) return
  const now = unit === shutdownUnit ? ['--now'] : []
  if (writeUserFile(path, '644', text) && systemctl('daemon-reload') && systemctl('enable', '--quiet', ...now, unit))
    sayDetail(`installed ${path}, which ${purpose}`)
  else say(`warning: could not install ${path} (see above). ${risk}`)
}

export function removeUnits(): void {
  for (const unit of [routesUnit, shutdownUnit]) {
    if (!canManageUnits() || !existsSync(pathOf(unit)) || !systemctl('disable', '--quiet', unit)) continue
    rmSync(pathOf(unit))
    if (!systemctl('daemon-reload')) continue
    // Without its file, the unit stops without running its commands.
    command`systemctl stop --quiet ${unit}`.run()
    say(`removed ${pathOf(unit)}`)
  }
}
