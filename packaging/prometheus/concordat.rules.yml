# Prometheus alerts for Concordat nodes. List this file under rule_files in prometheus.yml, and name the scrape job
# "concordat".
# docs/guides/monitoring.md shows the scrape job. docs/errors/README.md explains each condition code.
groups:
  - name: concordat
    rules:
      # A node that is down, or that rejects the Prometheus token, cannot report the problem through its own metrics.
      - alert: ConcordatDown
        expr: up{job=~".*concordat.*"} == 0 or absent(up{job=~".*concordat.*"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ with $labels.instance }}{{ . }}{{ else }}All nodes{{ end }}: metrics are unavailable"
          description: "Run concordat doctor on the node. If the node is healthy, create a new token for Prometheus with concordat token create NAME --scope monitor --everywhere."

      # Covers every condition that needs an operator. These are raised early enough to handle during working hours.
      # Sites have alerts of their own, because every full node reports them.
      - alert: ConcordatNeedsAttention
        expr: concordat_condition{severity!="note", code!~"site-silent|site-trouble|retention-.*"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: {{ $labels.code }} {{ $labels.partner }}"
          description: "Run concordat doctor on the node to see the cause and the fix."

      # Fires once per site, and only if all full nodes agree. A full node that is cut off from the others cannot see their sites.
      - alert: ConcordatSiteSilent
        expr: min by (domain, site) (concordat_site_overdue) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The site {{ $labels.site }} has been offline for longer than expected"
          description: "Check that the site is switched on and can reach a full node. concordat members shows when it was last seen, and up to when its writes have arrived."

      # Fires once per site, however many full nodes have its report.
      - alert: ConcordatSiteNeedsAttention
        expr: max by (domain, site, code) (concordat_site_problems) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The site {{ $labels.site }} reports {{ $labels.code }}"
          description: "Run concordat members show {{ $labels.site }} on a full node to see the cause and the fix."

      # Leaves time to act before the site rejects writes. Adjust the threshold to the size of your sites' databases.
      - alert: ConcordatSiteDiskLow
        expr: max by (domain, site) (concordat_site_disk_free_bytes) < 256 * 1024 * 1024
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The site {{ $labels.site }} has only {{ $value | humanize1024 }}B of free disk space"
          description: "Free up disk space at the site. It rejects all writes once its disk is full."

      # A faulty site can fill the disks of all full nodes. Adjust the threshold to what your busiest site writes.
      - alert: ConcordatSiteSendsTooMuch
        expr: sum by (domain, site) (increase(concordat_site_received_bytes_total[1d])) > 1024 * 1024 * 1024
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The site {{ $labels.site }} has sent {{ $value | humanize1024 }}B in the last day"
          description: "Run concordat history --site {{ $labels.site }} to see its writes. To stop them, run concordat pause {{ $labels.site }} on every full node."

      - alert: ConcordatNotReady
        expr: concordat_ready == 0
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: not ready, so clients should use another node"
          description: "Run concordat status on the node to see why it is not ready."

      # Fires even if the node that made the backups is gone. A running node reports a late backup as a condition.
      - alert: ConcordatBackupMissing
        expr: >
          time() - max by (domain) (last_over_time(concordat_last_backup_timestamp_seconds{domain!=""}[30d]))
          > 2 * max by (domain) (last_over_time(concordat_backup_interval_seconds{domain!=""}[30d]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "No node in the domain {{ $labels.domain }} has made a backup for {{ $value | humanizeDuration }}"
          description: "Add a [backup] section to another node's server.toml, and run concordat reload on that node."

      - alert: ConcordatRetentionStopped
        expr: concordat_condition{code=~"retention-.*"} == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: old entries are not being removed ({{ $labels.code }})"
          description: "Run concordat retention on the node to see why."

      # The second line covers the first rejection with a code, because its series starts at 1.
      - alert: ConcordatClientWritesRejected
        expr: >
          increase(concordat_sync_rejections_total[15m]) > 0
          or (concordat_sync_rejections_total unless last_over_time(concordat_sync_rejections_total[1d] offset 15m))
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: writes from clients were rejected ({{ $labels.code }})"
          description: "The writes exist only on the users' devices. Search the node's log for sync_rejected to find the users."

      # A node exits and is restarted after storage_failed or another fatal error.
      - alert: ConcordatRestarts
        expr: changes(process_start_time_seconds{job=~".*concordat.*"}[1h]) > 2
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: restarted {{ $value }} times within an hour"
          description: "Search the node's log for entries with the level fatal."

      - alert: ConcordatCommitsFail
        expr: rate(concordat_commit_failures_total[5m]) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }}: writes are failing"
          description: "Check whether the disk is full or failing."

      - alert: ConcordatDiskSlow
        expr: histogram_quantile(0.99, rate(concordat_commit_duration_seconds_bucket[5m])) > 0.5
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }}: the 99th percentile of commit latency is {{ $value | humanizeDuration }}"
          description: "The disk is slow to sync, or another process is keeping it busy."
