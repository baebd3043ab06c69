package dev.store.server.compat.xds.resource;

import dev.store.api.v1.TrafficTargetTls;
import dev.store.server.compat.xds.v3.Cluster;
import dev.store.server.settings.ProxyTlsSettings;
import java.util.List;

/** Applies {@code tls.instance-ca} to the instances that have only a TLS port, although no policy asks for TLS. */
public final class InstanceTls {
    private final String ca;
    private volatile boolean sentUnverified;

    /** @param ca the value of the setting */
    public InstanceTls(String ca) {
        this.ca = ca;
    }

    Cluster.TransportSocketMatch forService(String service, NodeInfo nodeInfo, boolean http2) {
        if (ca.isEmpty() || ca.equals(ProxyTlsSettings.NO_CA)) {
            sentUnverified = true;
            return TransportSocketBuilder.forTlsOnlyPorts(TransportSocketBuilder.unverified(http2));
        }
        // Envoy verifies the SNI, which is the registered host name, or the service's name for an IP address.
        TrafficTargetTls tls =
                TrafficTargetTls.newBuilder().setCa(ca).setServerName(service).build();
        return TransportSocketBuilder.forTlsOnlyPorts(
                TransportSocketBuilder.verifying(tls, nodeInfo, http2).setAutoSniSanValidation(true));
    }

    /** A warning once a proxy was told to skip the verification, unless the operator has chosen that. */
    public List<String> problems() {
        return sentUnverified && ca.isEmpty()
                ? List.of("tls.instance-ca is not set, so proxies do not verify the certificates of https instances")
                : List.of();
    }
}
