the naming of containers is by project in a new cluster, which tells registrators who has a name:
  - - app-web stands for 2 applications
    - Two applications want the name app-web
    - db leads to containers of several projects on s3
the naming of containers stays by image over an upgrade until somebody says so, and names the programs that ask for former names:
  - "Programs still ask for former names: postgres"
  - "Programs still ask for former names: postgres"
