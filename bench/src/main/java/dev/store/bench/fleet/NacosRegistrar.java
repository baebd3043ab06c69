package dev.store.bench.fleet;

/** Registers as Nacos' Java client does. The connection is the heartbeat, so any message from the member counts as a renewal. */
final class NacosRegistrar extends Registrar {
    private final NacosSession session;
    private int registeredAttempt = -1;

    NacosRegistrar(Client client, Profile profile, NacosSession session) {
        super(client, profile);
        this.session = session;
    }

    @Override
    void register() {
        session.whenReady(() -> request("registerInstance", () -> {
            registeredAttempt = session.attempt();
            onRegistered();
        }));
    }

    @Override
    void sendHeartbeat() {
        session.whenHeard(() -> {
            if (registeredAttempt == session.attempt()) {
                onHeartbeat(true);
            }
        });
    }

    @Override
    void deregister(Runnable done) {
        request("deregisterInstance", done);
    }

    /** An instance of Nacos has no id of its own, so its port tells the generations of an application apart. */
    private void request(String type, Runnable done) {
        String json = """
                {"namespace":"public","groupName":"DEFAULT_GROUP","serviceName":"%s","type":"%s","instance":{"ip":"%s","port":%d,\
                "weight":1.0,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"DEFAULT","metadata":{"build":"%s"}}}""".formatted(
                        profile.service(), type, profile.address(), Profile.PORT + profile.generation(), Profile.BUILD);
        session.request("Instance", json, _ -> done.run());
    }
}
