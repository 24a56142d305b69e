namespace Etcd;

[AllowLinkFaults]
public sealed class EtcdCluster() : SystemFixture(
    new ServerSpec(
        "etcd", "--name", "{name}", "--data-dir", "{data}", "--pre-vote",
        "--listen-client-urls", "http://127.0.0.1:{port}", "--advertise-client-urls", "{self:url}",
        "--listen-peer-urls", "http://127.0.0.1:{port:raft}", "--initial-advertise-peer-urls", "{self:url.raft}",
        "--initial-cluster", "{each etcd:{name}={url.raft}}")
    {
        Count = 3,
        Readiness = Condition.Http("/health"),
        Leader = Condition.Http("/metrics", new() { BodyContains = "etcd_server_is_leader 1" }),
        LeaderMayChange = true,

        // On SIGTERM the leader spends 7 s trying to hand over to members that are stopping, too.
        Stop = new() { Signal = ProcessSignal.Kill },
    });
