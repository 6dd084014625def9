unsupportedKeys names each key and its alternative:
  - - 'services.app.deploy.mode: global through the context is not supported. Run "docker rollcall compose up".'
    - 'services.app.deploy.placement.constraints: "node.id == 1" is not supported. Compare node.hostname, node.platform.arch, node.platform.os, node.labels.NAME or engine.labels.NAME with == or !=.'
    - 'services.app.deploy.placement.constraints: "node.hostname = a" is not supported. Compare node.hostname, node.platform.arch, node.platform.os, node.labels.NAME or engine.labels.NAME with == or !=.'
    - "services.app.volumes: type cluster is not supported. Use a named volume or a bind mount."
    - services.app.models is not supported. Run the model server as a service.
    - secrets.token.external is not supported. Use file or environment.
unsupportedKeys rejects a mistyped or misplaced label, which would leave the data on the wrong host:
  - - services.app.labels.rollcall.hosts is not supported. Use rollcall.host.
    - services.app.labels.Rollcall.Host is not supported. Use rollcall.host.
    - services.app.labels.rollcal.host is not supported. Use rollcall.host.
    - services.app.labels.rollcall_host is not supported. Use rollcall.host.
    - 'services.app.labels.rollcall.data: "perhost" is not supported. Use per-host, or remove the label.'
    - services.app.deploy.labels.rollcall.host is not supported. Move the label to services.app.labels.
unsupportedKeys rejects a count for a global service, and an unclear rollcall.interchangeable:
  - - 'services.app.labels.rollcall.interchangeable: "never" is not supported. Use "false", or remove the label.'
    - "services.app.deploy.mode: global with deploy.replicas is not supported. Remove one of the two keys."
