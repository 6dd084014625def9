formats of messages JSON has everything:
  - Title: "Over: redis does not answer"
    Text: It lasted 14 minutes. It came 3 times.
formats of messages ntfy has title, priority and tags in headers, which stay ASCII:
  - |-
    Its only instance, on host1, fails its check "docker".
    dc1, told by host1
formats of messages Slack and its relatives get text that makes no links and mentions:
  - |-
    🔴 1 thing needs attention, 1 thing is over
    redis does not answer
    &lt;!channel&gt; @|all see https:|//x|.example/a or x|.example at 10.0.0.1, [here]|(/login) &amp; &lt;https:|//y|z&gt;

    Over: redis does not answer
    It lasted 14 minutes. It came 3 times.
    dc1, told by host1
