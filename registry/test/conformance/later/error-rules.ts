import { secretName } from '../../../src/acl/refusal-message.ts'
import type { LaterRule } from './later-answers.ts'

const anywhere = /^/

/** The reason after `Permission denied`, in a text or in a string of JSON. */
export const refusalReason = new RegExp(
  String.raw`(?<=Permission denied): (?:anonymous token|token with AccessorID '[\w-]+') lacks permission '\w+:\w+'(?: on \\?"[^"\\]*\\?"| ${secretName})?(?:\. The anonymous token is used implicitly when a request does not specify a token\.)?`,
  'g',
)

export const errorRules: readonly LaterRule[] = [
  [anywhere, refusalReason, ''],
  [
    anywhere,
    /^ACL system must be bootstrapped before making any requests that require authorization: (?=ACL not found$)/,
    '',
  ],
  [
    anywhere,
    /^Invalid URL path: (not a recognized HTTP API endpoint(\. This endpoint is part of .*)?|if attempting to use .*)$/,
    '',
  ],
  [/^\/$/, /(?<=^Consul Agent): UI disabled\. .*/, ''],
  [/^\/v1\/agent\/check\//, /(?<=does not have associated TTL)\. Unknown check ID .*/, ''],
  [
    /^\/v1\/agent\/service\/maintenance\//,
    /^Unknown service ID (".*")\. Ensure that .*/,
    'No service registered with ID $1',
  ],
  [/^\/v1\/agent\//, /Script, HTTP, H2PING, TCP, UDP or OSService checks$/, 'Script, HTTP, or TCP checks'],
  [
    /^\/v1\/(catalog\/register|txn)/,
    /(?<=Must provide service name )\(Service\.Service\) when service ID is provided/g,
    'with ID',
  ],
  [
    /^\/v1\/catalog\/register/,
    /^Unknown service ID '.*' for check ID '.*'$/,
    'failed inserting check: Missing service registration',
  ],
  [/^\/v1\/catalog\/gateway-services\//, /^\[\]$/, 'null'],
]

/** Rules that shorten the texts of 1.8.7. */
export const errorOmissions: readonly LaterRule[] = [
  [anywhere, /^Bad request: /, ''],
  [/^\/v1\/agent\//, /(?<=^Permission denied): Missing \w+:write on .*/, ''],
  [/^\/v1\/catalog\/register/, /(?<=^failed inserting check: Missing service registration) on node .*/, ''],
]
