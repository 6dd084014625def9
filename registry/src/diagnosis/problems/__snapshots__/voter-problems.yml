a cluster that can spare no voter sends one alert for all disarmed standbys, and shows the lost witness as one problem:
  - - Nothing fails over until host2 is back or replaced. Only 2 of 3 voters are running, so the standbys are disarmed. Mirrors and backups continue, and the loss of a further host stops only the services on that host.
a cluster that can spare no voter recommends a further target while one of two servers is lost, and no other standby:
  - - Nothing fails over until host2 is back or replaced. Only 2 of 3 voters are running, so the standbys are disarmed. The services on host3 keep running, also without the witness. Only host3 has the new data of blog. To send backups elsewhere, run docker rollcall backup target URL.
