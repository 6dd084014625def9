the modes of x-rollcall.data are explained once when they change for existing data:
  - - From now on, the volume uploads is disposable. Backups, the mirror and moves leave out its files, so it starts empty on another host, and after a restore of a new backup. Its present files and its earlier backups are kept.
    - From now on, the volume cache is not disposable. Backups, the mirror and moves include its files again, if they are on the host's disk. The backups that were made in the meantime lack them.
the modes of x-rollcall.data wait for the services of a mount before they copy less:
  - - 'Warning: the volume cache becomes disposable only when "up" deploys web.'
the modes of x-rollcall.data with a share are shown by plan, which reports a change and a fault:
  - - DATA    MODE                     SERVICES
    - cache   ordinary -> disposable   web
    - nas     ordinary -> shared       web
    - "Warning: the volume nas is shared, so it is neither backed up nor fenced. A host that is cut off from the cluster may still write to it. Back it up on its server."
