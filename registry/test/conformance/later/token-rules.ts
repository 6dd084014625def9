import type { LaterRule } from './later-answers.ts'

export const tokenRules: readonly LaterRule[] = [
  [/^\/v1\/acl\/tokens\b/, /"SecretID":"[^"]*",/g, ''],
  [
    /^\/v1\/acl\/policies\b/,
    /,\{"ID":"00000000-0000-0000-0000-000000000002","Name":"builtin\/global-read-only",[^}]*\}/,
    '',
  ],
  [
    /^\/v1\/acl\/polic/,
    /A built-in policy that grants read and write access to all Consul features/,
    'Builtin Policy that grants unlimited access',
  ],
  [/^\/v1\/acl\/policy\b/, /characters, a single '\/', '-'/, "characters, '-'"],
  [/^\/v1\/acl\//, /"Initial Management Token"/, '"Master Token"'],
  [/^\/v1\/acl\/replication\b/, /,"LastErrorMessage":""/, ''],
]
