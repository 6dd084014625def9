the faults of labels for Traefik name the label and its correct form:
  - - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has Host(`bücher.shop.test`), which is not ASCII; expected Punycode. Write:
        traefik.http.routers.shop.rule: Host(`xn--bcher-kva.shop.test`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has Host(`shop.test`, `www.shop.test`), which is the syntax of Traefik 2. Write:
        traefik.http.routers.shop.rule: "(Host(`shop.test`) || Host(`www.shop.test`)) && (PathPrefix(`/a`) || PathPrefix(`/b`))"
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has Host(`shop.test,www.shop.test`), which matches no request; expected one name. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) || Host(`www.shop.test`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has Host(`https://shop.test/wiki`), which matches no request; expected a name without a scheme, a port or a path. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) && PathPrefix(`/wiki`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has Host(`shop.test:443`), which matches no request; expected a name without a scheme, a port or a path. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has HostHeader(`shop.test`), which is no matcher of Traefik 3. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has Headers(`User-Agent`, `rollcall-entry`), which is no matcher of Traefik 3. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) && Header(`User-Agent`, `rollcall-entry`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has HostRegexp(`{name:[a-z]{2,3}|blog}.shop.test`), which is the syntax of Traefik 2. Write:
        traefik.http.routers.shop.rule: HostRegexp(`^([a-z]{2,3}|blog)\.shop\.test$$`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has HostRegexp(`*.shop.test`), which is no regular expression. Write:
        traefik.http.routers.shop.rule: HostRegexp(`^.+\.shop\.test$$`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has Path(`/posts/{id}`), which is the syntax of Traefik 2. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) && PathRegexp(`^/posts/[^/]+$$`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has Query(`a=b`, `c=d`), which is the syntax of Traefik 2. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) && Query(`a`, `b`) && Query(`c`, `d`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule has pathPrefix(`a`), which is no matcher of Traefik 3. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) && PathPrefix(`/a`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule is no valid rule: expected a value in backticks, but found '. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule is no valid rule: expected a value in backticks, but found shop. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule is no valid rule: expected a matcher such as Host, but found "Host(`shop.test`)". Write:
        traefik.http.routers.shop.rule: Host(`shop.test`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule is no valid rule: expected ), but found the end of the rule. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) && PathPrefix(`/`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule is no valid rule: expected && or ||, but found ). Write:
        traefik.http.routers.shop.rule: Host(`shop.test`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule is no valid rule: expected && or ||, but found and. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) && PathPrefix(`/`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule is no valid rule: expected a line break only after && or ||. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) && PathPrefix(`/`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.rule is no valid rule: expected backticks around a value with a backslash. Write:
        traefik.http.routers.shop.rule: Host(`shop.test`) && PathRegexp(`^/a\.b`)
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.entrypoints is "https", but Rollcall's Traefik has only web and websecure. Write:
        traefik.http.routers.shop.entrypoints: websecure
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.entrypoints is "web", but web only redirects to HTTPS. Write:
        traefik.http.routers.shop.entrypoints: websecure
    - "Traefik cannot serve web: the label traefik.http.routers.shop.entrypoint is no option of Traefik 3. Rename the label to traefik.http.routers.shop.entrypoints"
    - "Traefik cannot serve web: the label traefik.http.routers.shop.certresolver is no option of Traefik 3. Rename the label to traefik.http.routers.shop.tls.certresolver"
    - "Traefik cannot serve web: the label traefik.http.routers.shop.loadbalancer.passhostheader is no option of Traefik 3. Rename the label to traefik.http.services.shop.loadbalancer.passhostheader"
    - "Traefik cannot serve web: the label traefik.http.router.shop.priority is no option of Traefik 3. Rename the label to traefik.http.routers.shop.priority"
    - "Traefik cannot serve web: the label traefik.http.middlewares.shop.headers.accessControlAllowOrigin is no option of Traefik 3. Rename the label to traefik.http.middlewares.shop.headers.accesscontrolalloworiginlist"
    - |-
      Traefik cannot serve web: the label traefik.http.middlewares.shop.headers.frameDeny is "yes"; expected true or false. Write:
        traefik.http.middlewares.shop.headers.frameDeny: "true"
    - "Traefik cannot serve web: the label traefik.http.services.shop.loadbalancer.port is no option of Traefik 3. Rename the label to traefik.http.services.shop.loadbalancer.server.port"
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.service is missing, so Traefik cannot choose between the services shop-api and shop. Write:
        traefik.http.routers.shop.service: shop
    - "Traefik cannot serve web: the label traefik.http.routers.shop.rule is no valid rule: expected (, but found :. Write a rule such as Host(`www.example.com`)."
    - "Traefik cannot serve web: the label traefik.http.routers.shop.rule has Host(``), which lacks a value. Add the value, or set its variable."
    - "Traefik cannot serve web: the label traefik.http.routers.shop.rule has PathRegexp(`^/(?!admin)`), which has a lookaround. Go has no lookarounds, so negate another matcher with !."
    - "Traefik cannot serve web: the label traefik.http.routers.shop.rule has Domain(`shop.test`), which is no matcher of Traefik 3. Use ClientIP, Header, HeaderRegexp, Host, HostRegexp, Method, Path, PathPrefix, PathRegexp, Query, QueryRegexp."
    - 'Traefik cannot serve web: the label traefik.http.routers.shop.priority is "high"; expected an integer.'
    - "Traefik cannot serve web: the label traefik.http.routers.shop.timeout is no option of Traefik 3. Correct or remove the label."
    - "Traefik cannot serve web: the label traefik.http.routers.shop.middlewares names secured@file, but Rollcall's Traefik reads no file of yours. Define the middleware in labels, and name it without @file."
    - "Traefik cannot serve web: the label traefik.http.routers.shop.tls.options names modern@file, but Rollcall's Traefik reads no file of yours. Remove the label."
the faults of labels for Traefik include an unknown resolver, a lost rule, an ignored middleware and a switch that is no Boolean:
  - - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.tls.certresolver is "myresolver", but Rollcall's Traefik gets certificates only from letsencrypt. Write:
        traefik.http.routers.shop.tls.certresolver: letsencrypt
    - "Traefik cannot serve web: the label traefik.frontend.rule is no option of Traefik 3. Write the rule as in traefik.http.routers.NAME.rule: Host(`www.example.com`)."
    - "Traefik cannot serve web: the label traefik.https.routers.shop.rule is no option of Traefik 3. Rename the label to traefik.http.routers.shop.rule"
    - "Traefik cannot serve web: the label traefik.udp.routers.dns.entrypoints is \"dns\", but Rollcall's Traefik has only web and websecure. Remove the router, publish the port, and name the port in the label rollcall.publish."
    - "Traefik cannot serve web: the label traefik.http.routers.shop.middlewares[0] has no effect. List the middlewares in one label without an index, separated by commas."
    - |-
      Traefik cannot serve web: the label traefik.enable is "yes"; expected true or false. Write:
        traefik.enable: "true"
the faults of labels for Traefik include HTTPS in a cluster without HTTPS, unless another router serves the site:
  - - "Traefik cannot serve web: the label traefik.http.routers.shop.tls.certresolver needs HTTPS, which Rollcall's Traefik does not serve. Run \"docker rollcall init --https EMAIL\" with your hosts. For plain HTTP, remove traefik.http.routers.shop.tls.certresolver and traefik.http.routers.shop.entrypoints, and any redirection to HTTPS."
    - |-
      Traefik cannot serve web: the label traefik.http.routers.shop.entrypoints is "http", but Rollcall's Traefik has only web. Write:
        traefik.http.routers.shop.entrypoints: web
