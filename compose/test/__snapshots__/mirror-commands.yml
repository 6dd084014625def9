the commands for a unit with a mirror protect --accept-data lets the mirror follow a directory that was replaced:
  - Accepted the present data of the unit of db, migrate, web and worker on host1. That data replaces the mirror on host2.
the commands for a unit with a mirror protect --accept-data says why it cannot reach a mirror:
  - - protect --accept-data requires the name of one project. See "docker rollcall --help"
    - 'there is no project "shop". Recorded projects: none. To list the projects with backups, run "docker rollcall backup ls".'
    - 'project shop has no mirror, so there is no data to accept. Only the services with data that "x-rollcall: {failover: true}" covers have a mirror.'
    - cannot accept the data of the unit of db, migrate, web and worker, because host1 is unreachable. Run the command again when host1 is back.
the commands for a unit with a mirror failover plans a handover through the mirror:
  - |-
    Failing db, migrate, web and worker of project shop over to host2:
      - Update the mirror on host2. Then stop db, migrate, web and worker, and send the last changes.
      - Start db, migrate, web and worker on host2 from that mirror.
      - Remove the containers on host1. host1 becomes the standby, and its data becomes the next mirror.
    cannot ask for confirmation without a terminal. To confirm, add --yes.
