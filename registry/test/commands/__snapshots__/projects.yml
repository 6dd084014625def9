multi-host projects in commands lists projects and their containers, and suggests a name:
  - |
    Project  Hosts  State
    my_shop  host1  Both services are healthy
  - |
    my_shop: Both services are healthy
    https://shop.example

    Service  Container          Host   State     Restarts  Image
    db       my_shop-db-1       host1  healthy   0         db:1
    migrate  my_shop-migrate-1  host1  finished  0         migrate:1
    web      my_shop-web-1      host1  healthy   2         web\u001b[31m:1

    Container     Host   Mount  Source
    my_shop-db-1  host1  /data  volume my_shop_data

    Service  Depends on
    web      db
  - |
    There is no multi-host project named "my-shop". Did you mean my_shop?
multi-host projects in commands waits until a service is healthy or a job has finished:
  - |
    Waiting for my_shop-db: no container is ready: my_shop-db-1 on host1 (starting)
    Timed out after 500ms waiting for my_shop-db: no container is ready: my_shop-db-1 on host1 (starting)
