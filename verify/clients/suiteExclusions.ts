/** Tests in the kafkajs suite that cannot pass against the test cluster, grouped by reason. */
export const EXCLUSIONS: readonly { readonly reason: string; readonly tests: readonly RegExp[] }[] =
  [
    {
      reason: "require TLS or SASL",
      tests: [
        /^(Admin|Consumer|Producer) .*(SSL|SASL)/,
        /^Broker > connect (throws if the mechanism|.*(SASL|SaslAuthenticate|when PLAIN))/,
        /^Broker > disconnect when authenticated/,
        /^Network > Connection #connect SSL (resolves|sets)/,
      ],
    },
    {
      reason: "require ACLs",
      tests: [/^(Admin|Broker >) (create|delete|describe)Acls/],
    },
    {
      reason: "require Kafka 2.4 behavior: old topic defaults or ListOffsets version 0",
      tests: [/^Broker > describeConfigs request without config names/, /^Broker > ListOffsets v0/],
    },
    {
      reason: "require altering a running broker's configuration",
      tests: [/^Admin alter broker configs/],
    },
    {
      reason: "require responses that take longer than a millisecond",
      tests: [/^Consumer > Instrumentation Events emits request timeout events/],
    },
    {
      reason: "require the exact gzip output of another Node.js release",
      tests: [/^Protocol > Requests > Produce > v2 request with gzip/],
    },
  ];
