# Watches the agents of Rollcall, and every container with the label prometheus.io/scrape=true, on all hosts.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: rollcall
    dns_sd_configs:
      # Scrapes the running servers, which report every agent that is down. To scrape client agents, list them under static_configs as HOST:8500.
      - names: [consul.service.consul]
        type: A
        port: 8500
    # In a secured cluster, use a token that may read agents. See docs/guides/security.md.
    # authorization: { credentials_file: /etc/prometheus/token }
  - job_name: containers
    consul_sd_configs:
      - server: consul.service.consul:8500
        # authorization: { credentials_file: /etc/prometheus/token }
    relabel_configs:
      - source_labels: [__meta_consul_service_metadata_prometheus_io_scrape]
        regex: "true"
        action: keep
      - source_labels: [__meta_consul_service_metadata_prometheus_io_path]
        regex: (.+)
        target_label: __metrics_path__
      - source_labels: [__meta_consul_service_metadata_prometheus_io_scheme]
        regex: (https?)
        target_label: __scheme__
      # The catalog has a site at the address that only Traefik reaches.
      - source_labels: [__meta_consul_service_metadata_published_address]
        regex: (.+)
        target_label: __address__
      - source_labels: [__meta_consul_service]
        target_label: service
      - source_labels: [__meta_consul_node]
        target_label: host
