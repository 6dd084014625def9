what can be watched refuses {}:
  - Watch type must be specified
what can be watched refuses {"type":"bogus"}:
  - "Unsupported watch type: bogus; expected one of key, keyprefix, services, nodes, service, checks, event, agent_service"
what can be watched refuses {"type":"constructor"}:
  - "Unsupported watch type: constructor; expected one of key, keyprefix, services, nodes, service, checks, event, agent_service"
what can be watched refuses {"type":"key"}:
  - Must specify a single key to watch
what can be watched refuses {"type":"key","key":["a","b"]}:
  - 'key: expected a string, received ["a","b"]'
what can be watched refuses {"type":"keyprefix"}:
  - Must specify a single prefix to watch
what can be watched refuses {"type":"service","passingonly":true}:
  - Must specify a single service to watch
what can be watched refuses {"type":"service","service":"a","passingonly":"yes"}:
  - 'passingonly: expected true or false, received "yes"'
what can be watched refuses {"type":"service","service":"a","tag":[1]}:
  - "tag: expected a string or a list of strings, received [1]"
what can be watched refuses {"type":"checks","service":"a","state":"passing"}:
  - Cannot specify service and state
what can be watched refuses {"type":"nodes","service":"web","tag":"x"}:
  - "Invalid parameters: [service tag]"
