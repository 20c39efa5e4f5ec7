# For `promtool test rules`. Each alert has a time at which it is silent, and one at which it fires. Samples are a minute apart.
rule_files:
  - ../../../docs/operate/prometheus-alerts.yml
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="odradek", instance="a"}', values: 1+0x4 0+0x90}
      - {series: 'up{job="odradek", instance="b"}', values: 1+0x95}
    alert_rule_test:
      - {alertname: OdradekNodeDown, eval_time: 6m, exp_alerts: []}
      - alertname: OdradekNodeDown
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: odradek, instance: a}
            exp_annotations: {summary: "Prometheus cannot scrape a. Check that the node runs."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="odradek", instance="a"}', values: 1+0x4 0+0x9}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{job="odradek", instance="b"}', values: 0+0x14}
    alert_rule_test:
      - {alertname: OdradekNoActiveController, eval_time: 5m, exp_alerts: []}
      - alertname: OdradekNoActiveController
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: odradek}
            exp_annotations: {summary: "The cluster has no active controller. A majority of the controllers must run and reach each other."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_kafkacontroller_offlinepartitionscount{instance="a"}', values: 0+0x4 2+0x9}
      - {series: 'kafka_controller_kafkacontroller_offlinepartitionscount{instance="b"}', values: 9+0x14}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="a"}', values: 1+0x14}
      - {series: 'kafka_controller_kafkacontroller_activecontrollercount{instance="b"}', values: 0+0x14}
    alert_rule_test:
      - {alertname: OdradekPartitionsOffline, eval_time: 5m, exp_alerts: []}
      - alertname: OdradekPartitionsOffline
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "Partitions have no leader. `odradek cluster health` lists them."}

  - interval: 1m
    input_series:
      - {series: 'kafka_controller_controllerstats_uncleanleaderelections_total{job="odradek", instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'kafka_controller_controllerstats_uncleanleaderelections_total{job="odradek", instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekUncleanElection, eval_time: 4m, exp_alerts: []}
      - alertname: OdradekUncleanElection
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: odradek}
            exp_annotations: {summary: "A replica that was not in sync has become leader. Records may be lost."}

  - interval: 1m
    input_series:
      - {series: 'kafka_server_replicamanager_underminisrpartitioncount{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'kafka_server_replicamanager_underminisrpartitioncount{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekUnderMinInSyncReplicas, eval_time: 5m, exp_alerts: []}
      - alertname: OdradekUnderMinInSyncReplicas
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "Partitions that a leads refuse acks=all. `odradek cluster health` lists them."}

  - interval: 1m
    input_series:
      - {series: 'kafka_server_replicamanager_underreplicatedpartitions{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'kafka_server_replicamanager_underreplicatedpartitions{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekUnderReplicated, eval_time: 14m, exp_alerts: []}
      - alertname: OdradekUnderReplicated
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "Partitions that a leads lack an in-sync replica. `odradek cluster health` lists them."}

  - interval: 1m
    input_series:
      - {series: 'kafka_server_replicamanager_isrshrinks_total{instance="a"}', values: 3+0x4 4+0x20}
      - {series: 'kafka_server_replicamanager_isrshrinks_total{instance="b"}', values: 3+0x4 0+0x20}
    alert_rule_test:
      - {alertname: OdradekInSyncReplicasShrink, eval_time: 16m, exp_alerts: []}
      - alertname: OdradekInSyncReplicasShrink
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "A follower of a has fallen out of sync. The log of the leader says which and why."}

  - interval: 1m
    input_series:
      - {series: 'kafka_log_logmanager_logdirectoryoffline{instance="a", logdirectory="/data"}', values: 0+0x4 1+0x90}
      - {series: 'kafka_log_logmanager_logdirectoryoffline{instance="b", logdirectory="/data"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekDiskOffline, eval_time: 4m, exp_alerts: []}
      - alertname: OdradekDiskOffline
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, logdirectory: /data}
            exp_annotations: {summary: "/data on a has failed. Repair it and restart the node."}

  - interval: 1m
    input_series:
      - {series: 'odradek_log_directory_wait_seconds{instance="a", logdirectory="/data", operation="read"}', values: 2+0x4 60+60x5}
      - {series: 'odradek_log_directory_wait_seconds{instance="a", logdirectory="/data", operation="write"}', values: 2+0x4 60+60x5}
    alert_rule_test:
      - {alertname: OdradekDiskHangs, eval_time: 4m, exp_alerts: []}
      - alertname: OdradekDiskHangs
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, logdirectory: /data}
            exp_annotations: {summary: "/data on a has not finished a call in 15 s. Check the disk."}

  - interval: 1m
    input_series:
      - {series: 'odradek_log_directory_state{instance="a", logdirectory="/data", state="slow"}', values: 0+0x9 1+0x20}
      - {series: 'odradek_log_directory_state{instance="b", logdirectory="/data", state="slow"}', values: 0+0x14 1 1 0+0x15}
    alert_rule_test:
      - {alertname: OdradekDiskSlow, eval_time: 15m, exp_alerts: []}
      - alertname: OdradekDiskSlow
        eval_time: 22m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, logdirectory: /data, state: slow}
            exp_annotations: {summary: "/data on a is slow most of the time. Check the disk."}

  - interval: 1m
    input_series:
      - {series: 'kafka_log_logflushstats_logflushrateandtimems_bucket{instance="a", logdirectory="/data", le="250"}', values: 0+950x20}
      - {series: 'kafka_log_logflushstats_logflushrateandtimems_bucket{instance="a", logdirectory="/data", le="500"}', values: 0+1000x20}
      - {series: 'kafka_log_logflushstats_logflushrateandtimems_bucket{instance="a", logdirectory="/data", le="+Inf"}', values: 0+1000x20}
      - {series: 'kafka_log_logflushstats_logflushrateandtimems_bucket{instance="b", logdirectory="/data", le="250"}', values: 0+995x20}
      - {series: 'kafka_log_logflushstats_logflushrateandtimems_bucket{instance="b", logdirectory="/data", le="500"}', values: 0+1000x20}
      - {series: 'kafka_log_logflushstats_logflushrateandtimems_bucket{instance="b", logdirectory="/data", le="+Inf"}', values: 0+1000x20}
    alert_rule_test:
      - {alertname: OdradekSyncsSlow, eval_time: 9m, exp_alerts: []}
      - alertname: OdradekSyncsSlow
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, logdirectory: /data}
            exp_annotations: {summary: "Over 1 % of the syncs of /data on a take over 250 ms. Check the load of the disk."}

  - interval: 1m
    input_series:
      - {series: 'odradek_log_directory_free_bytes{instance="a", logdirectory="/data"}', values: 16+0x4 14+0x9}
      - {series: 'odradek_log_directory_size_bytes{instance="a", logdirectory="/data"}', values: 100+0x14}
    alert_rule_test:
      - {alertname: OdradekDiskSpaceLow, eval_time: 9m, exp_alerts: []}
      - alertname: OdradekDiskSpaceLow
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, logdirectory: /data}
            exp_annotations: {summary: "/data on a has less than 15 % free. Lower the retention or move partitions."}

  - interval: 1m
    input_series:
      - {series: 'odradek_log_directory_free_bytes{instance="a", logdirectory="/data"}', values: 6+0x4 4+0x9}
      - {series: 'odradek_log_directory_size_bytes{instance="a", logdirectory="/data"}', values: 100+0x14}
    alert_rule_test:
      - {alertname: OdradekDiskAlmostFull, eval_time: 5m, exp_alerts: []}
      - alertname: OdradekDiskAlmostFull
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, logdirectory: /data}
            exp_annotations: {summary: "/data on a has less than 5 % free, and goes offline when it is full. Make room."}

  - interval: 1m
    input_series:
      - {series: 'kafka_log_logcleanermanager_uncleanable_partitions_count{instance="a", logdirectory="/data"}', values: 0+0x4 1+0x90}
      - {series: 'kafka_log_logcleanermanager_uncleanable_partitions_count{instance="b", logdirectory="/data"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekUncleanablePartitions, eval_time: 4m, exp_alerts: []}
      - alertname: OdradekUncleanablePartitions
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, logdirectory: /data}
            exp_annotations: {summary: "Partitions in /data on a are no longer compacted. The log of the broker says why."}

  - interval: 1m
    input_series:
      - {series: 'odradek_cleaner_postponed_partitions{instance="a"}', values: 1+0x14 0 1+0x20}
      - {series: 'odradek_cleaner_postponed_partitions{instance="b"}', values: 1+0x5 0+0x30}
    alert_rule_test:
      - {alertname: OdradekCompactionPostponed, eval_time: 29m, exp_alerts: []}
      - alertname: OdradekCompactionPostponed
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "Compaction on a waits for room or for a repair. The log of the broker names the partitions."}

  - interval: 1m
    input_series:
      - {series: 'kafka_log_logcleaner_max_compaction_delay_secs{instance="a"}', values: 60+0x4 4000+0x20}
      - {series: 'kafka_log_logcleanermanager_time_since_last_run_seconds{instance="b"}', values: 10+0x4 4000+0x20}
    alert_rule_test:
      - {alertname: OdradekCleanerBehind, eval_time: 19m, exp_alerts: []}
      - alertname: OdradekCleanerBehind
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "The cleaner of a is an hour behind. Check log.cleaner.threads, its throttle, and open transactions."}
          - exp_labels: {severity: warning, instance: b}
            exp_annotations: {summary: "The cleaner of b is an hour behind. Check log.cleaner.threads, its throttle, and open transactions."}

  - interval: 1m
    input_series:
      - {series: 'kafka_consumergroup_lag{job="odradek", instance="a", consumergroup="stuck", topic="orders", partition="0"}', values: 5+5x40}
      - {series: 'kafka_consumergroup_current_offset{job="odradek", instance="a", consumergroup="stuck", topic="orders", partition="0"}', values: 7+0x40}
      - {series: 'kafka_consumergroup_lag{job="odradek", instance="a", consumergroup="busy", topic="orders", partition="0"}', values: 5+5x40}
      - {series: 'kafka_consumergroup_current_offset{job="odradek", instance="a", consumergroup="busy", topic="orders", partition="0"}', values: 7+9x40}
      - {series: 'kafka_consumergroup_lag{job="odradek", instance="a", consumergroup="idle", topic="orders", partition="0"}', values: 1+0x40}
      - {series: 'kafka_consumergroup_current_offset{job="odradek", instance="a", consumergroup="idle", topic="orders", partition="0"}', values: 7+0x40}
    alert_rule_test:
      - {alertname: OdradekGroupStalled, eval_time: 14m, exp_alerts: []}
      - alertname: OdradekGroupStalled
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: odradek, consumergroup: stuck, topic: orders}
            exp_annotations: {summary: "The lag of group stuck on orders grows, and its offset stands still. Check its consumers."}

  - interval: 1m
    input_series:
      - {series: 'odradek_groups_with_unknown_lag{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_groups_with_unknown_lag{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekLagUnknown, eval_time: 9m, exp_alerts: []}
      - alertname: OdradekLagUnknown
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a reports only a part of the lag of its groups. Check its log and `odradek cluster health`."}

  - interval: 1m
    input_series:
      - {series: 'odradek_metrics_omitted_series{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_metrics_omitted_series{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekSeriesOmitted, eval_time: 19m, exp_alerts: []}
      - alertname: OdradekSeriesOmitted
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a omits metrics of partitions and groups. Raise odradek.http.metrics.max.series."}

  - interval: 1m
    input_series:
      - {series: 'odradek_damaged_batches_total{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_damaged_batches_total{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekDamageFound, eval_time: 4m, exp_alerts: []}
      - {alertname: OdradekDamageFound, eval_time: 70m, exp_alerts: []}
      - alertname: OdradekDamageFound
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has found damage in a log within the last hour. Check its log and its disk."}

  - interval: 1m
    input_series:
      - {series: 'odradek_suspect_marks_total{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_suspect_marks_total{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekDamageFound, eval_time: 4m, exp_alerts: []}
      - {alertname: OdradekDamageFound, eval_time: 70m, exp_alerts: []}
      - alertname: OdradekDamageFound
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has found damage in a log within the last hour. Check its log and its disk."}

  - interval: 1m
    input_series:
      - {series: 'odradek_scrub_findings_total{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_scrub_findings_total{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekDamageFound, eval_time: 4m, exp_alerts: []}
      - {alertname: OdradekDamageFound, eval_time: 70m, exp_alerts: []}
      - alertname: OdradekDamageFound
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has found damage in a log within the last hour. Check its log and its disk."}

  - interval: 1m
    input_series:
      - {series: 'odradek_damaged_batches_total{instance="a"}', values: _x5 1+0x90}
    alert_rule_test:
      - {alertname: OdradekDamageFound, eval_time: 4m, exp_alerts: []}
      - {alertname: OdradekDamageFound, eval_time: 70m, exp_alerts: []}
      - alertname: OdradekDamageFound
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "a has found damage in a log within the last hour. Check its log and its disk."}

  - interval: 1m
    input_series:
      - {series: 'odradek_damaged_replicas{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_damaged_replicas{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekDamageNotRepaired, eval_time: 9m, exp_alerts: []}
      - alertname: OdradekDamageNotRepaired
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a has a damaged batch, and cannot get an intact copy from another replica. Run `odradek cluster damage`."}

  - interval: 1m
    input_series:
      - {series: 'odradek_suspect_replicas{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_suspect_replicas{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekReplicaSuspect, eval_time: 19m, exp_alerts: []}
      - alertname: OdradekReplicaSuspect
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "Replicas on a are still suspect. Run `odradek cluster damage`."}

  - interval: 1m
    input_series:
      - {series: 'odradek_suspect_replicas_without_room{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_suspect_replicas_without_room{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekNoRoomForRepair, eval_time: 5m, exp_alerts: []}
      - alertname: OdradekNoRoomForRepair
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "a has no room for the copy of a suspect replica. Its log says how much to free."}

  - interval: 1m
    input_series:
      - {series: 'odradek_waiting_leaders{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_waiting_leaders{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekLeaderWaits, eval_time: 5m, exp_alerts: []}
      - alertname: OdradekLeaderWaits
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "Partitions on a wait for another replica after a crash. Start the brokers that `odradek cluster damage` names."}

  - interval: 1m
    input_series:
      - {series: 'odradek_replicas_refusing_truncation{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_replicas_refusing_truncation{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekTruncationRefused, eval_time: 5m, exp_alerts: []}
      - alertname: OdradekTruncationRefused
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "A follower on a has committed records that its leader lacks. Run `odradek cluster damage`."}

  - interval: 1m
    input_series:
      - {series: 'odradek_accepted_losses_total{instance="a"}', values: 0+0x4 1+0x90}
      - {series: 'odradek_accepted_losses_total{instance="b"}', values: 0+0x95}
    alert_rule_test:
      - {alertname: OdradekLossAccepted, eval_time: 4m, exp_alerts: []}
      - {alertname: OdradekLossAccepted, eval_time: 70m, exp_alerts: []}
      - alertname: OdradekLossAccepted
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "A replica on a serves again after damage that was not repaired, and may have lost records. The broker log names the partition."}

  - interval: 1m
    input_series:
      - {series: 'odradek_accepted_losses_total{instance="a"}', values: _x5 1+0x90}
    alert_rule_test:
      - {alertname: OdradekLossAccepted, eval_time: 4m, exp_alerts: []}
      - {alertname: OdradekLossAccepted, eval_time: 70m, exp_alerts: []}
      - alertname: OdradekLossAccepted
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations: {summary: "A replica on a serves again after damage that was not repaired, and may have lost records. The broker log names the partition."}

  - interval: 1m
    input_series:
      - {series: 'odradek_scrub_remaining_bytes{instance="a",logdirectory="/data"}', values: 0+0x4 9+0x90}
      - {series: 'odradek_scrub_read_bytes_total{instance="a",logdirectory="/data"}', values: 7+0x95}
      - {series: 'odradek_scrub_remaining_bytes{instance="reading",logdirectory="/data"}', values: 9+0x95}
      - {series: 'odradek_scrub_read_bytes_total{instance="reading",logdirectory="/data"}', values: 7+1x95}
      - {series: 'odradek_scrub_remaining_bytes{instance="resting",logdirectory="/data"}', values: 0+0x95}
      - {series: 'odradek_scrub_read_bytes_total{instance="resting",logdirectory="/data"}', values: 7+0x95}
    alert_rule_test:
      - {alertname: OdradekScrubStalled, eval_time: 64m, exp_alerts: []}
      - alertname: OdradekScrubStalled
        eval_time: 65m
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, logdirectory: /data}
            exp_annotations: {summary: "The scrub of /data on a reads nothing. Check the disk and odradek.scrub.bytes.per.second."}
