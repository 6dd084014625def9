formats of messages JSON has everything:
  - Title: "Resolved: redis does not answer"
    Text: It lasted 14 minutes. It occurred 3 times.
formats of messages ntfy has title, priority and tags in headers, which stay ASCII:
  - |-
    Its only instance, on host1, fails its check "docker".
    dc1, reported by host1
formats of messages Slack and its relatives get text that makes no links and mentions:
  - |-
    🔴 1 problem needs attention, 1 problem resolved
    redis does not answer
    &lt;!channel&gt; @|all see https:|//x|.example/a or x|.example at 10.0.0.1, [here]|(/login) &amp; &lt;https:|//y|z&gt;

    Resolved: redis does not answer
    It lasted 14 minutes. It occurred 3 times.
    dc1, reported by host1
