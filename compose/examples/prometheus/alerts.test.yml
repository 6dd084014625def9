# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - { series: 'rollcall_is_leader{instance="host1:8500"}', values: '1x8 0x20' }
      - { series: 'rollcall_is_leader{instance="host2:8500"}', values: '0x28' }
      - { series: 'rollcall_servers_spare{instance="host1:8500"}', values: '0x60' }
      - { series: 'rollcall_raft_servers{instance="host1:8500"}', values: '3x60' }
    alert_rule_test:
      - { eval_time: 2m, alertname: NoLeader, exp_alerts: [] }
      - eval_time: 4m
        alertname: NoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: The cluster has no leader
              description: Names still resolve; nothing can be written. "registry status" says which servers are away.
      - { eval_time: 5m, alertname: NoSpareServer, exp_alerts: [] }
      - eval_time: 11m
        alertname: NoSpareServer
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The cluster can lose no server
              description: When one more fails, nothing can be written. "registry status" says which one is away.
  - interval: 15s
    input_series:
      - { series: 'rollcall_raft_role_changes_total{role="leader",instance="host1:8500"}', values: '1+0x20 3x40' }
      - { series: 'rollcall_raft_role_changes_total{role="leader",instance="host2:8500"}', values: '0+0x20 2x40' }
    alert_rule_test:
      - { eval_time: 4m, alertname: Elections, exp_alerts: [] }
      - eval_time: 8m
        alertname: Elections
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The leader changes again and again
              description: Disks or the network between the servers are slow. "registry members -health" shows the slow one.
  # A server dies. DNS leaves it out, so it is no target any more; the others name it.
  - interval: 15s
    input_series:
      - { series: 'up{job="rollcall",instance="10.0.0.3:8500"}', values: '1x3 0 stale' }
      - { series: 'rollcall_member_failed{instance="10.0.0.1:8500",host="host3",address="10.0.0.3"}', values: '_x5 1x20 stale' }
      - { series: 'rollcall_member_failed{instance="10.0.0.2:8500",host="host3",address="10.0.0.3"}', values: '_x5 1x20 stale' }
      - { series: 'rollcall_checks{instance="10.0.0.1:8500",status="critical"}', values: '0x4 1x40' }
    alert_rule_test:
      - { eval_time: 3m, alertname: AgentDown, exp_alerts: [] }
      - eval_time: 4m
        alertname: AgentDown
        exp_alerts: &host3
          - exp_labels: { severity: critical, host: host3, address: 10.0.0.3 }
            exp_annotations:
              summary: The agent of host3 at 10.0.0.3 does not answer
              description: &down Look at its host first, then at "docker logs rollcall-registry-1" or "journalctl -u rollcall" there. If it is gone for good, "registry force-leave" ends this alert.
      - { eval_time: 7m, alertname: AgentDown, exp_alerts: [] }
      - eval_time: 7m
        alertname: CriticalChecks
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 'Critical health checks of services or hosts: 1'
              description: '"registry status" names the hosts that are down and the services that fail.'
  # An agent of static_configs dies, and stays a target: one alert.
  - interval: 15s
    input_series:
      - { series: 'up{job="rollcall",instance="10.0.0.3:8500"}', values: '1x3 0x20' }
      - { series: 'rollcall_member_failed{instance="10.0.0.1:8500",host="host3",address="10.0.0.3"}', values: '_x5 1x20' }
    alert_rule_test:
      - { eval_time: 4m, alertname: AgentDown, exp_alerts: *host3 }
  # The only server dies, and nobody is left to name it.
  - interval: 15s
    input_series:
      - { series: 'up{job="rollcall",instance="10.0.0.1:8500"}', values: '1x3 0x20' }
    alert_rule_test:
      - eval_time: 4m
        alertname: AgentDown
        exp_alerts:
          - exp_labels: { severity: critical, job: rollcall, instance: '10.0.0.1:8500', address: 10.0.0.1 }
            exp_annotations:
              summary: The agent at 10.0.0.1 does not answer
              description: *down
  # One of four servers dies. The leader removes it before AgentDown is due.
  - interval: 15s
    input_series:
      - { series: 'rollcall_raft_servers{instance="10.0.0.1:8500"}', values: '4x4 3x300' }
    alert_rule_test:
      - { eval_time: 1m, alertname: ServerRemoved, exp_alerts: [] }
      - eval_time: 4m
        alertname: ServerRemoved
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: The cluster has 3 servers, fewer than within the last hour
              description: A server has left, or it failed and the leader removed it. "registry events" names it.
      - { eval_time: 65m, alertname: ServerRemoved, exp_alerts: [] }
