deployments in /v1/rollcall/events lists them among the other events, in the order of their indexes:
  - - "project-deployment succeeded: web: blog:1 (aaaaaaaaaaaa) on host1, host2 → blog:2 (bbbbbbbbbbbb) on host1, host2"
    - "service-registered : "
    - "project-deployment failed: blog-web-1 on host1 is unhealthy; web: attempted blog:3 (cccccccccccc) on host1, kept blog:2 (bbbbbbbbbbbb) on host1, host2"
    - "project-move succeeded: db: postgres:17 (dddddddddddd) on host2 → postgres:17 (dddddddddddd) on host3"
    - "project-deployment interrupted: web: attempted blog:2 (bbbbbbbbbbbb) on host1, host2, had blog:1 (aaaaaaaaaaaa) on host1, host2"
deployments in /v1/rollcall/events accepts only bounded text in the fields of an entry:
  - Project: blog
    Action: deployment
    By: a [2J b
    StartedAt: 2026-01-31T03:01:00Z
    EndedAt: ""
    Result: succeeded
    Reason: cannot reach postgres://app:***@db?token=…
    Changes:
      - Service: ""
        Before: []
        After: []
        Attempted: []
      - Service: ""
        Before:
          - Image: ""
            ImageID: ""
            Hosts: []
          - Image: iiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiiii…
            ImageID: ""
            Hosts:
              - ""
        After: []
        Attempted: []
