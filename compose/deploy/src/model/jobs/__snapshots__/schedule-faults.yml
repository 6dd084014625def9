the labels of a scheduled job explain each mistake:
  - |-
    services.job.labels.rollcall.schedule is ""; expected five cron fields (minute, hour, day, month, weekday), such as "30 3 * * *", or a name such as "@daily".
    services.job.labels.rollcall.schedule is "30 3 * *"; expected five cron fields (minute, hour, day, month, weekday), such as "30 3 * * *", or a name such as "@daily".
    services.job.labels.rollcall.schedule is "0 30 3 * * *"; expected five cron fields (minute, hour, day, month, weekday), such as "30 3 * * *", or a name such as "@daily".
    services.job.labels.rollcall.schedule is "3 30 * * *"; expected five cron fields (minute, hour, day, month, weekday), such as "30 3 * * *", or a name such as "@daily" (Invalid value for hour: 30).
    services.job.labels.rollcall.schedule is "0 0 30 2 *"; expected five cron fields (minute, hour, day, month, weekday), such as "30 3 * * *", or a name such as "@daily" (no date matches).
    services.job.labels.rollcall.schedule is "@reboot"; expected five cron fields (minute, hour, day, month, weekday), such as "30 3 * * *", or a name such as "@daily".
    services.job.labels.rollcall.schedule is "2030-01-01T03:30:00"; expected five cron fields (minute, hour, day, month, weekday), such as "30 3 * * *", or a name such as "@daily".
    services.job.labels.rollcall.schedule.timezone is "Europe/Pariss"; expected the name of a time zone, such as Europe/Paris.
    services.job.labels.rollcall.schedule.timezone is ""; expected the name of a time zone, such as Europe/Berlin.
    services.job.labels.rollcall.shedule is not a label of Rollcall. Use rollcall.schedule.
    services.job.labels.rollcall.cron is not a label of Rollcall. Use rollcall.schedule.
    services.job.labels.rollcall.schedule.tz is not a label of Rollcall. Use rollcall.schedule.timezone.
    services.job.labels.rollcall.schedule.timezone has no effect without the label rollcall.schedule.
    services.job.deploy.labels.rollcall.schedule is not supported. Move the label to the labels of the service.
    job has a schedule, and runs once in the cluster. Remove its replicas or "mode: global".
    job has a schedule, but only Compose can run post_start. Move the hook into the service's command.
    web depends on job, which runs only on its schedule. Remove the dependency.
