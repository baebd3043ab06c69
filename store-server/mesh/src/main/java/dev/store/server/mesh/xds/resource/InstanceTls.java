package dev.store.server.mesh.xds.resource;

import dev.store.api.v1.Instance;
import dev.store.api.v1.TrafficPolicy;
import dev.store.api.v1.TrafficTargetTls;
import dev.store.server.kernel.settings.ProxyTlsSettings;
import dev.store.server.mesh.policy.PortProtocols;
import dev.store.server.mesh.xds.v3.Cluster;

/** Applies {@code tls.instance-ca} to the instances that a proxy calls on a TLS port, although no policy asks for TLS. */
public final class InstanceTls {
    private final String ca;
    private final boolean verifies;

    /** @param ca the value of the setting */
    public InstanceTls(String ca) {
        this.ca = ca;
        this.verifies = new ProxyTlsSettings(ca, false).verifiesInstances();
    }

    /** Whether a client calls an instance on a TLS port even if the instance also has a plaintext port. */
    boolean prefersTls(Instance instance, TrafficPolicy policy, NodeInfo nodeInfo) {
        return verifies && nodeInfo.isProxy() && PortProtocols.prefersTls(instance, policy);
    }

    Cluster.TransportSocketMatch forService(String service, NodeInfo nodeInfo, boolean http2) {
        if (!verifies) {
            return TransportSocketBuilder.forTlsOnlyPorts(TransportSocketBuilder.unverified(http2));
        }
        // Envoy verifies the SNI, which is the registered host name, or the service's name for an IP address.
        TrafficTargetTls tls =
                TrafficTargetTls.newBuilder().setCa(ca).setServerName(service).build();
        return TransportSocketBuilder.forTlsOnlyPorts(
                TransportSocketBuilder.verifying(tls, nodeInfo, http2).setAutoSniSanValidation(true));
    }
}
