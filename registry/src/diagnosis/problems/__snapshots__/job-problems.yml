a scheduled job is a problem while one of its hosts lacks something:
  - The job shop-report cannot run on host2 or host3. host2 lacks the volume shop_rows. host3 lacks the image report. Deploy the project again from its directory. $ docker rollcall compose up -d
a scheduled job is a problem after a failure or an interruption, and while it is overdue:
  - |-
    The job shop-report has failed. The last run on host2 did not succeed: exit status 1. Rollcall does not repeat a run. $ docker rollcall jobs logs shop report 0123456789ab
    The job shop-report is overdue. A run has been due for 60 minutes. The previous run on host2 has not ended. $ docker rollcall jobs logs shop report
    The job shop-report was interrupted. The last run on host2 did not succeed: the host became unreachable. Rollcall does not repeat a run. $ docker rollcall jobs logs shop report 0123456789ab
    The job shop-report is overdue. A run has been due for 60 minutes. A run needs host2 or host3, and waits for a deployment, a move or a restore of the project. $ docker rollcall protect shop
