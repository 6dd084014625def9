dockerEngine an engine that hangs, at once or in the middle of an answer, is given up, and its connection closed:
  - "EngineTimeout: no answer from Docker within 50 ms"
  - "EngineTimeout: no answer from Docker within 50 ms"
dockerEngine speaks TLS as the docker command does, with the files of DOCKER_CERT_PATH:
  - "Error: for TLS to Docker, DOCKER_CERT_PATH must have ca.pem, cert.pem and key.pem: ENOENT: no such file or directory, open '/nowhere/ca.pem'"
dockerEngine refuses what is no place of an engine:
  - 'Error: the engine must be at unix:///path or tcp://host:port, got "ssh://me@host" (DOCKER_HOST or -docker)'
  - 'Error: the engine must be at unix:///path or tcp://host:port, got "host3:2375" (DOCKER_HOST or -docker)'
  - 'Error: the engine must be at unix:///path or tcp://host:port, got "tcp://" (DOCKER_HOST or -docker)'
dockerEngine says what to do where there is no socket, where it is a folder, and where this user may not use it:
  - "Error: connect ENOENT /nowhere/docker.sock: there is no socket; in a container mount it with -v /var/run/docker.sock:/nowhere/docker.sock, or set DOCKER_HOST"
  - "connect ECONNREFUSED PATH: this is a folder: Docker makes one where a socket is mounted that does not exist. Remove it on the host, start the engine, and make this container anew; or mount the folder that has the socket"
  - "connect ECONNREFUSED PATH: the engine does not run"
  - "connect EACCES /nowhere/docker.sock: the socket is not for this user; run it with the socket's group: docker run --group-add \"$(stat -c %g /var/run/docker.sock)\", with Compose that number as DOCKER_GID in .env"
dockerEngine knows a mounted socket whose engine has made another one since:
  - "connect ECONNREFUSED PATH: the engine was stopped or started again, and what is mounted is its former socket: restart this container, as a restart policy does by itself; or mount the folder that has the socket"
