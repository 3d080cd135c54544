# Prometheus alert rules for Hearsay. Add this file to rule_files in prometheus.yml, and scrape each cluster as a
# separate job with one target per node. OPERATIONS.md explains the alerts.
groups:
  - name: hearsay
    rules:
      - alert: HearsayEngineDown
        expr: hearsay_up == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The engine on {{ $labels.instance }} has stalled or stopped."
          description: "Run 'hearsay errors' and check the process."

      - alert: HearsayPartitioned
        expr: |
          (hearsay_members unless hearsay_up == 0)
            < on (job) group_left () count by (job) (hearsay_members unless hearsay_up == 0)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reaches only {{ $value }} of the running nodes, including itself."
          description: "Run 'hearsay members' and check the network, discovery and the cluster key."

      - alert: HearsaySilentSeeds
        expr: hearsay_silent_seeds > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The node on {{ $labels.instance }} reaches no member at {{ $value }} discovery addresses."
          description: "Its status page names the addresses. Check the firewalls and hearsay.transport, or remove them from discovery."

      - alert: HearsayMemberFailed
        expr: |
          count by (job, member) (hearsay_member_state == 4)
            unless count by (job, member) (hearsay_member_state == 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "No node reaches member {{ $labels.member }}, which did not leave gracefully."
          description: "Check the member's process and host. The alert ends when the member returns, or after one hour."

      - alert: HearsayMessagesLost
        expr: increase(hearsay_gaps_declared_total[5m]) > 0 or increase(hearsay_delivery_gaps_total[5m]) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has permanently missed messages."
          description: "Run 'hearsay origins' and check hearsay.logLength."

      - alert: HearsayDeliveryUnconfirmed
        expr: increase(hearsay_delivery_timeouts_total[5m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "Messages from {{ $labels.instance }} were not confirmed by all members."
          description: "Run 'hearsay peers'."

      - alert: HearsayDeliveryImpaired
        expr: hearsay_delivery_problems > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Delivery to the application on {{ $labels.instance }} is impaired."
          description: "Take a thread dump and look for a blocked listener."

      - alert: HearsaySlowMember
        expr: hearsay_publish_limited > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Member {{ $labels.member }} limits topic {{ $labels.topic }} of {{ $labels.instance }}: {{ $labels.cause }}."
          description: "The log of the publishing node has the remedy."

      - alert: HearsayMemberOutOfSync
        expr: max by (job, peer) (max_over_time(hearsay_peer_lagging[5m])) > 0
        labels:
          severity: warning
        annotations:
          summary: "The member at {{ $labels.peer }} trails too far, and can miss messages."
          description: "Check its network link, CPU and readers."

      - alert: HearsaySlowClient
        expr: hearsay_client_lag_bytes > ignoring (client, process) group_left () hearsay_log_length_bytes / 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Client {{ $labels.process }} on {{ $labels.instance }} lags by over a quarter of the log."
          description: "Run 'hearsay clients'."

      - alert: HearsayPacketsRejected
        expr: rate(hearsay_rejected_unknown_key_total[5m]) > 0 or rate(hearsay_rejected_stale_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects packets from a sender with another key or a skewed clock."
          description: "Run 'hearsay errors' to find the sender's address."

      # Lower this threshold if your certificates are renewed less than 7 days before they expire.
      - alert: HearsayCertificateExpiring
        expr: (hearsay_certificate_expiry_timestamp_seconds > 0) - time() < 7 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.instance }} or one of its CAs expires within 7 days."
          description: "Renew the certificate. The node reloads it without a restart."

      - alert: HearsayCertificateExpired
        expr: (hearsay_certificate_expiry_timestamp_seconds > 0) < time()
        labels:
          severity: critical
        annotations:
          summary: "The certificate of {{ $labels.instance }} has expired or its CA is no longer trusted."
          description: "Renew the certificate. Other nodes do not accept this node until then."

      - alert: HearsayTablesNearlyFull
        expr: hearsay_table_used_bytes / hearsay_table_capacity_bytes > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The tables on {{ $labels.instance }} use {{ $value | humanizePercentage }} of their capacity."
          description: "Run 'hearsay table list'. Remove keys, or increase hearsay.tableLength on all nodes."

      - alert: HearsayTablesDegraded
        expr: hearsay_table_degraded == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is missing table entries for which it has no space."
          description: "Remove keys, or enlarge hearsay.tableLength or the file system."

      - alert: HearsayJournalWriteFailing
        expr: hearsay_journal_write_failing == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The journal of {{ $labels.instance }} cannot be written."
          description: "Correct the I/O error that the node's status page and log report."

      - alert: HearsaySubscriptionBehind
        expr: hearsay_subscription_lag_seconds > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Subscription {{ $labels.subscription }} to {{ $labels.topic }} on {{ $labels.instance }} is behind."
          description: "The status page and the log name the cause. Fix the listener, or set maxAttempts."

      - alert: HearsayDirectoryLost
        expr: hearsay_directory_lost > 0
        labels:
          severity: warning
        annotations:
          summary: "Other processes and tools cannot attach to the engine on {{ $labels.instance }}."
          description: "The node's log names the cause. Fix it before the next restart."

      - alert: HearsayRestartRequired
        expr: hearsay_threads_failed_total > 0
        labels:
          severity: critical
        annotations:
          summary: "Part of the engine on {{ $labels.instance }} has failed permanently."
          description: "Run 'hearsay errors', then restart the node while another member is running."
