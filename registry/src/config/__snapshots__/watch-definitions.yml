watches in configuration files refuse {"type":"key"}:
  - 'failed to parse w.json: watches: expected a list of objects, received {"type":"key"}'
watches in configuration files refuse ["x"]:
  - 'failed to parse w.json: watches[0]: expected an object, received "x"'
watches in configuration files refuse [{"args":["x"]}]:
  - "failed to parse w.json: watches[0]: Watch type must be specified"
watches in configuration files refuse [{"type":"key","args":["x"]}]:
  - "failed to parse w.json: watches[0] (key): Must specify a single key to watch"
watches in configuration files refuse [{"type":"nodes","bogus":1,"args":["x"]}]:
  - "failed to parse w.json: watches[0] (nodes): Invalid parameters: [bogus]"
watches in configuration files refuse [{"type":"nodes","args":"x y"}]:
  - 'failed to parse w.json: watches[0].args: expected a list of strings such as ["/bin/echo", "hello"], received "x y"'
watches in configuration files refuse [{"type":"nodes"}]:
  - 'failed to parse w.json: watches[0] (nodes): no handler is defined; set args to a command and its arguments, or set handler_type to "http"'
watches in configuration files refuse [{"type":"nodes","args":["x"],"handler":"y"}]:
  - "failed to parse w.json: watches[0] (nodes): both handler and args are set; remove handler"
watches in configuration files refuse [{"type":"nodes","handler_type":"mail"}]:
  - 'failed to parse w.json: watches[0] (nodes): handler_type: expected "script" or "http", received "mail"'
watches in configuration files refuse [{"type":"nodes","handler_type":"http","http_handler_config":{"path":"hook"}}]:
  - 'failed to parse w.json: watches[0] (nodes): http_handler_config.path: expected a URL such as "http://127.0.0.1/hook", received "hook"'
watches in configuration files refuse [{"type":"nodes","handler_type":"http","http_handler_config":{"timeout":"soon"}}]:
  - 'failed to parse w.json: watches[0].http_handler_config.timeout: expected a duration such as "10s", received "soon"'
