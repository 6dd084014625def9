/** The initial configuration of autopilot. */
import type { AgentConfig } from '../agent-config.ts'
import type { OptionReader } from '../option-reader.ts'

export function validateAutopilot({
  text,
  isTrue,
  number,
  duration,
  requireNonNegative,
}: OptionReader): AgentConfig['autopilot'] {
  requireNonNegative('autopilot.max_trailing_logs', 'autopilot.min_quorum')
  return {
    cleanupDeadServers: isTrue('autopilot.cleanup_dead_servers'),
    lastContactThreshold: duration('autopilot.last_contact_threshold'),
    maxTrailingLogs: number('autopilot.max_trailing_logs'),
    minQuorum: number('autopilot.min_quorum'),
    serverStabilizationTime: duration('autopilot.server_stabilization_time'),
    redundancyZoneTag: text('autopilot.redundancy_zone_tag'),
    disableUpgradeMigration: isTrue('autopilot.disable_upgrade_migration'),
    upgradeVersionTag: text('autopilot.upgrade_version_tag'),
  }
}
