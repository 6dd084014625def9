the warnings about ignored settings explain each setting of a project that is not refused:
  - unknown suffix: services.web.labels.rollcall.schedule.cron is not a label of Rollcall, and has no effect. Use rollcall.schedule. Without rollcall.schedule, web starts at once, as an ordinary service.
    misspelled: services.web.labels.rollcall.publsh is not a label of Rollcall, and has no effect. Use rollcall.publish.
    other prefix: services.web.labels.Rollcall_job is not a label of Rollcall, and has no effect. Use rollcall.job.
    key as a label: services.web.labels.rollcall.keep-backups is not a label of Rollcall, and has no effect. Use the key keep-backups of x-rollcall, at the top level of the Compose file.
    unknown: services.web.labels.rollcall.replicas is not a label of Rollcall, and has no effect. Use one of rollcall.host, rollcall.data, rollcall.backup, rollcall.backup.max-pause, rollcall.backup.test, rollcall.failover, rollcall.max-data-loss, rollcall.interchangeable, rollcall.publish, rollcall.public, rollcall.share-names, rollcall.job, rollcall.schedule, rollcall.schedule.timezone.
    own: services.web.labels.rollcall.deploy.unit is a label that Rollcall sets itself. Remove the label.
    in deploy: services.web.deploy.labels.rollcall.data has no effect there. Move the label to the labels of the service.
    unknown in deploy: services.web.deploy.labels.rollcall.node is not a label of Rollcall, and has no effect. Use one of rollcall.host, rollcall.data, rollcall.backup, rollcall.backup.max-pause, rollcall.backup.test, rollcall.failover, rollcall.max-data-loss, rollcall.interchangeable, rollcall.publish, rollcall.public, rollcall.share-names, rollcall.job, rollcall.schedule, rollcall.schedule.timezone. Rollcall reads only the labels of a service.
    no replicas: web has a schedule, but never runs, because it has 0 replicas. Remove deploy.replicas or scale; a job starts only on its schedule.
    scale 0: web has a schedule, but never runs, because it has 0 replicas. Remove deploy.replicas or scale; a job starts only on its schedule.
    both day fields: services.web.labels.rollcall.schedule restricts both the day (1-7) and the weekday (*/7), so web runs whenever either field matches. To require both, write "0 3 1-7 * +*/7".
    port of a job: services.web.labels.rollcall.publish has no effect, because the runs of a scheduled job publish no ports. Remove the label, or set it to "".
    pause without backups: services.web.labels.rollcall.backup.max-pause has no effect, because web has no backups. Set the label rollcall.backup to an interval, such as 1h.
    interchangeable data: services.web.labels.rollcall.interchangeable has no effect, because replicas with data are never interchangeable. Remove the label.
    job with another value: services.web.labels.rollcall.job has no effect, because its value is "yes". Write "true".
    job denied: services.web.labels.rollcall.job has no effect, because web has the label rollcall.schedule, or another service awaits its completion. Remove the label.
    failover off: x-rollcall.takeover-after has no effect, because failover is false. Set failover to true, or remove the key.
    no standby: x-rollcall.max-data-loss has no effect, because each service has replicas or the label rollcall.failover, or is a job. Add a service that can fail over, or remove the key.
    cleanup off: x-rollcall.max-build-cache has no effect, because prune-images is false. Set prune-images to true, or remove the key.
    no build: x-rollcall.max-build-cache has no effect, because no service has the key build. Let Compose build an image, or remove the key.
