/**
 * Makes the configuration from the values of all options, with one validator for each group of them. Validators collect their
 * mistakes, so that one start reports them all.
 */
import type { AgentConfig } from '../agent-config.ts'
import { optionReader } from '../option-reader.ts'
import type { OptionValues } from '../option-values.ts'
import { validateTableSettings } from '../table-settings.ts'
import { validateAcl } from './validate-acl.ts'
import { validateAddresses, validatePorts } from './validate-addresses.ts'
import { validateAutopilot } from './validate-autopilot.ts'
import { validateBackup } from './validate-backup.ts'
import { checkDnsStart, validateDns } from './validate-dns.ts'
import { validateEncryption } from './validate-encryption.ts'
import { validateAdvertisedTimeout, validateGossip } from './validate-gossip.ts'
import { validateHttp } from './validate-http.ts'
import { validateIntentions } from './validate-intentions.ts'
import { validateJoining } from './validate-joining.ts'
import { validateLogging } from './validate-logging.ts'
import { validateNode } from './validate-node.ts'
import { validateNotify } from './validate-notify.ts'
import { validateServer } from './validate-server.ts'
import { validateTelemetry } from './validate-telemetry.ts'
import { validateTls } from './validate-tls.ts'
import { validateWeb } from './validate-web.ts'
import type { ValidationContext } from './validation-context.ts'

export function validateConfig(values: OptionValues, context: ValidationContext): AgentConfig {
  const { definitions, watches, scripts, errors, warnings, dev } = context
  const reader = optionReader(values, errors)
  const { has, text, isTrue, optionalBoolean, number, duration } = reader
  const role = validateServer(reader, context)
  const { server } = role
  const notes: string[] = []
  if (values.get('encrypt') === '') {
    warnings.push(
      'encrypt is set to an empty value: gossip is not encrypted unless the data directory already contains a keyring',
    )
  }
  const remoteExecution = optionalBoolean('disable_remote_exec') === false
  if (remoteExecution) {
    warnings.push(
      'disable_remote_exec = false: anyone who can write keys in this datacenter can run commands on this host',
    )
  }
  const multiplier = number('performance.raft_multiplier')
  if (multiplier < 1 || multiplier > 10) {
    errors.push(`performance.raft_multiplier cannot be ${multiplier}. Must be between 1 and 10`)
  }
  if (number('check_output_max_size') < 1) {
    errors.push('check_output_max_size must be positive, to discard check output use the discard_check_output flag')
  }
  const tls = validateTls(reader, context)
  if ((tls.rpc.verifyOutgoing || tls.rpc.verifyIncoming) && !has('encrypt')) {
    notes.push('TLS encrypts requests to servers but not gossip; set encrypt on all agents to encrypt gossip')
  }
  const config: AgentConfig = {
    ...role,
    ...validateNode(reader, context),
    ...validateAddresses(reader, context, notes),
    ports: validatePorts(reader, context),
    explicitPorts: context.explicitPorts,
    ...validateJoining(reader, context, server),
    ...validateTableSettings(reader),
    encrypt: validateEncryption(reader, errors),
    ...validateAcl(reader, context),
    tls,
    web: validateWeb(reader, warnings),
    ...validateLogging(reader, errors),
    pidFile: text('pid_file') || undefined,
    leaveOnTerminate: optionalBoolean('leave_on_terminate') ?? !server,
    skipLeaveOnInterrupt: optionalBoolean('skip_leave_on_interrupt') ?? server,
    outputs: { max: number('check_output_max_size'), discard: isTrue('discard_check_output') },
    waits: { default: duration('default_query_time', 1), max: duration('max_query_time', 1) },
    ...validateIntentions(reader, context),
    http: validateHttp(reader, context),
    raftMultiplier: multiplier,
    gossip: validateGossip(reader, dev, warnings),
    advertiseReconnectTimeout: validateAdvertisedTimeout(reader, server, errors),
    autopilot: validateAutopilot(reader),
    dns: validateDns(reader, errors),
    telemetry: validateTelemetry(reader, errors),
    notify: validateNotify(reader, context),
    backup: validateBackup(reader, server, context),
    definitions,
    watches,
    remoteExecution,
    scripts,
    dev,
    warnings,
    notes,
  }
  if (errors.length === 0) checkDnsStart(config, context)
  return config
}
