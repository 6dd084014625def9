# Alerts about a cluster of Rollcall, for agents that are scraped at /metrics.
groups:
  - name: rollcall
    rules:
      - alert: NoLeader
        # Servers say whether they lead.
        expr: max(rollcall_is_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader
          description: Names still resolve; nothing can be written. "registry status" says which servers are away.
      - alert: AgentDown
        # DNS leaves out a dead server, so it is soon no target any more. The servers that live name every member that failed.
        expr: |
          max by (host, address) (rollcall_member_failed)
          or on (address) label_replace(up{job="rollcall"} == 0, "address", "$1", "instance", `\[?(.*?)\]?:\d+`)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The agent {{ with $labels.host }}of {{ . }} {{ end }}at {{ $labels.address }} does not answer
          description: Look at its host first, then at "docker logs rollcall-registry-1" or "journalctl -u rollcall" there. If it is gone for good, "registry force-leave" ends this alert.
      - alert: ServerRemoved
        # Where the cluster is safer without a dead server, the leader removes it before AgentDown is due.
        expr: max(rollcall_raft_servers) < max(max_over_time(rollcall_raft_servers[1h]))
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The cluster has {{ $value }} servers, fewer than within the last hour
          description: A server has left, or it failed and the leader removed it. "registry events" names it.
      - alert: NoSpareServer
        expr: max(rollcall_servers_spare) == 0 and max(rollcall_raft_servers) > 2
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The cluster can lose no server
          description: When one more fails, nothing can be written. "registry status" says which one is away.
      - alert: CriticalChecks
        expr: max(rollcall_checks{status="critical"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Critical health checks of services or hosts: {{ $value }}'
          description: '"registry status" names the hosts that are down and the services that fail.'
      - alert: Elections
        expr: sum(increase(rollcall_raft_role_changes_total{role="leader"}[15m])) > 2
        labels: { severity: warning }
        annotations:
          summary: The leader changes again and again
          description: Disks or the network between the servers are slow. "registry members -health" shows the slow one.
      - alert: SlowDisk
        expr: rate(rollcall_raft_disk_write_duration_seconds_sum[5m]) / rate(rollcall_raft_disk_write_duration_seconds_count[5m]) > 0.05
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} takes more than 50 ms for a write
          description: Every write of the cluster waits for a majority of the disks.
      - alert: Flapping
        expr: max(increase(rollcall_member_flaps_total[15m])) > 0
        labels: { severity: warning }
        annotations:
          summary: A host failed and was back within a minute
          description: It may lack processor time, or UDP packets get lost. "registry events" names it.
      - alert: StaleNames
        expr: rate(rollcall_dns_answers_stale_total[1m]) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} answers DNS without having heard a leader for five seconds'
          description: Its answers may be out of date.
      - alert: AgentStalls
        expr: rollcall_event_loop_delay_seconds{quantile="0.99"} > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The agent at {{ $labels.instance }} lacks processor time
          description: Its work begins half a second late. Others may take it for dead.
      - alert: BackupFails
        expr: rollcall_backup_failing == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: Backups of {{ $labels.instance }} fail
          description: The log of its agent says why. Other servers keep backups of their own, if they are configured to.
      - alert: CertificateEnds
        expr: rollcall_certificate_remaining_seconds < 3 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} ends in less than three days
          description: Others refuse its connections then. Its log says why there is no new one.
