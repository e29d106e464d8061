# Prometheus for a Roost cluster. Put in your nodes' addresses. Paths are relative to this file.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - roost-alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]

scrape_configs:
  # Each cluster needs its own job, whose name begins with "roost".
  - job_name: roost
    authorization:
      # The output of `roost read-token`.
      credentials_file: roost-read-token
    # Outside of a private network, use the nodes' certificate:
    # scheme: https
    # tls_config:
    #   server_name: chat.example.org
    static_configs:
      # The admin-listen of every node, and never a balancer. Host names must be in the node's admin-hosts.
      - targets: ["10.0.0.1:7402", "10.0.0.2:7402", "10.0.0.3:7402"]
