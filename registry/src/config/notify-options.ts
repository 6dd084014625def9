/** Options of notifications (docs/guides/monitoring.md) and backups (docs/guides/backup-and-recovery.md). */
import type { AgentOption } from './option-table.ts'

export const notifyOptions = [
  {
    key: 'notify.url_file',
    flag: 'notify-url-file',
    kind: 'text',
    value: 'path',
    help: 'File that contains the URL to notify when a problem starts or is resolved. Set this on every server. See docs/guides/monitoring.md.',
  },
  {
    key: 'notify.format',
    flag: 'notify-format',
    kind: 'text',
    default: 'json',
    help: 'Notification format: `json`, `ntfy` or `slack`. Use `slack` for Slack, Mattermost, Rocket.Chat and Discord. For Discord, append `/slack` to the URL.',
  },
  {
    key: 'notify.headers_file',
    flag: 'notify-headers-file',
    kind: 'text',
    value: 'path',
    help: 'File of HTTP headers to send with notifications, one per line, such as `Authorization: Bearer …`.',
  },
  {
    key: 'notify.pause',
    flag: 'notify-pause',
    kind: 'duration',
    default: '1m',
    help: 'How long a problem must persist, or remain resolved, before a notification is sent.',
  },
  {
    key: 'notify.check_output',
    kind: 'boolean',
    default: false,
    help: 'Include the output of failing health checks in notifications. The output may contain secrets.',
  },
] as const satisfies readonly AgentOption[]

export const backupOptions = [
  {
    key: 'backup.interval',
    flag: 'backup-interval',
    kind: 'duration',
    default: '0s',
    help: 'Time between automatic snapshots, such as `24h`. Each server with this option saves its own snapshots. Set to 0 to disable. See docs/guides/backup-and-recovery.md.',
  },
  {
    key: 'backup.keep',
    flag: 'backup-keep',
    kind: 'number',
    default: 7,
    help: 'Number of automatic snapshots (`backup.interval`) that a server keeps. Older snapshots are deleted.',
  },
  {
    key: 'backup.folder',
    flag: 'backup-folder',
    kind: 'text',
    value: 'path',
    help: 'Directory for automatic snapshots (`backup.interval`). Default: `backups` in the data directory.',
  },
] as const satisfies readonly AgentOption[]
