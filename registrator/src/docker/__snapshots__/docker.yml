dockerEngine an engine that hangs, at once or in the middle of an answer, is given up, and its connection closed:
  - "EngineTimeout: Docker did not respond within 50 ms"
  - "EngineTimeout: Docker did not respond within 50 ms"
dockerEngine speaks TLS as the docker command does, with the files of DOCKER_CERT_PATH:
  - "Error: to connect to Docker over TLS, DOCKER_CERT_PATH must contain ca.pem, cert.pem and key.pem: ENOENT: no such file or directory, open '/nowhere/ca.pem'"
dockerEngine refuses what is no place of an engine:
  - 'Error: the Docker address (DOCKER_HOST or -docker) must be unix:///path or tcp://host:port, got "ssh://me@host"'
  - 'Error: the Docker address (DOCKER_HOST or -docker) must be unix:///path or tcp://host:port, got "host3:2375"'
  - 'Error: the Docker address (DOCKER_HOST or -docker) must be unix:///path or tcp://host:port, got "tcp://"'
dockerEngine says what to do where there is no socket, where it is a folder, and where this user may not use it:
  - "Error: connect ENOENT /nowhere/docker.sock: the socket does not exist; in a container, mount it with -v /var/run/docker.sock:/nowhere/docker.sock, or set DOCKER_HOST"
  - "connect ECONNREFUSED PATH: this path is a directory, which Docker creates when you mount a socket that does not exist. Remove the directory on the host, start the Docker daemon and recreate this container, or mount the directory that contains the socket"
  - "connect ECONNREFUSED PATH: the Docker daemon is not running"
  - 'connect EACCES /nowhere/docker.sock: this user does not have permission to use the socket; add the group of the socket with docker run --group-add "$(stat -c %g /var/run/docker.sock)", or with Compose, set DOCKER_GID in .env to that group ID. With SELinux, also add --security-opt label=disable'
dockerEngine knows a mounted socket whose engine has made another one since:
  - "connect ECONNREFUSED PATH: the Docker daemon was stopped or restarted, and this container still has the old socket mounted; restart this container (a restart policy does this automatically), or mount the directory that contains the socket"
