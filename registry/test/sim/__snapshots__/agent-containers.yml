the naming of containers is by project in a new cluster, which tells registrators who has a name:
  - - app-web is shared by 2 applications
    - Two applications claim the name app-web
    - db resolves to containers from several projects on s3
the naming of containers changes from images to both, and names the programs that ask for former names:
  - "Applications still query old service names: postgres"
  - "Applications still query old service names: postgres"
