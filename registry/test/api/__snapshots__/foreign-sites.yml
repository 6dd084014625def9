a browser's request to the API is refused with a foreign origin, and changes nothing:
  - An unsecured agent accepts no requests from the pages of http://other.example:8500. To allow this origin, set Access-Control-Allow-Origin in http_config.response_headers
a browser's request to the API is refused under another site's name:
  - An unsecured agent does not accept the host name "other.example:8500" from a browser. To allow this name, start the agent with -ui -ui-host-name=other.example
