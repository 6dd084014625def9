/** Options of messages about problems (docs/how-do-i.md), and of backups (docs/upgrade-and-recover.md). */
import type { AgentOption } from './option-table.ts'

export const notifyOptions = [
  {
    key: 'notify.url_file',
    flag: 'notify-url-file',
    kind: 'text',
    value: 'path',
    help: 'Send messages about problems, and their ends, to the URL in this file. To be set on every server; see docs/how-do-i.md.',
  },
  {
    key: 'notify.format',
    flag: 'notify-format',
    kind: 'text',
    default: 'json',
    help: 'Format of messages about problems: `json`, `ntfy`, or `slack` for Slack, Mattermost, Rocket.Chat, and Discord at its URL with `/slack`.',
  },
  {
    key: 'notify.headers_file',
    flag: 'notify-headers-file',
    kind: 'text',
    value: 'path',
    help: 'File with headers for the receiver of messages, one in a line, such as `Authorization: Bearer …`.',
  },
  {
    key: 'notify.pause',
    flag: 'notify-pause',
    kind: 'duration',
    default: '1m',
    help: 'Time that a problem has to last, or to be gone, until a message says so.',
  },
  {
    key: 'notify.check_output',
    kind: 'boolean',
    default: false,
    help: 'Include the output of failing checks in messages. It may have secrets in it.',
  },
] as const satisfies readonly AgentOption[]

export const backupOptions = [
  {
    key: 'backup.interval',
    flag: 'backup-interval',
    kind: 'duration',
    default: '0s',
    help: 'Time between two snapshots of the cluster, such as `24h`, which each server with this option saves; 0 is never. See docs/upgrade-and-recover.md.',
  },
  {
    key: 'backup.keep',
    flag: 'backup-keep',
    kind: 'number',
    default: 7,
    help: 'Number of snapshots of `backup.interval` that a server keeps; older ones are deleted.',
  },
  {
    key: 'backup.folder',
    flag: 'backup-folder',
    kind: 'text',
    value: 'path',
    help: 'Folder for the snapshots of `backup.interval`. Default: `backups` in the data directory.',
  },
] as const satisfies readonly AgentOption[]
