the host commands host remove and host replace say how to start the services whose data had no backup:
  - "Error: host1 has left the cluster, but not all of its services are restored (see above). If their data has a backup, fix the cause and run this command again. Otherwise, start these services with empty data: run \"docker rollcall compose up -d\" in the project's directory"
