package dev.store.server.discovery.request;

import dev.store.api.v1.Check;
import dev.store.api.v1.Instance;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;

/** Rejects registrations whose active health checks this member's settings do not allow. */
public final class ActiveCheckValidator {
    private final ChecksSettings settings;

    public ActiveCheckValidator(ChecksSettings settings) {
        this.settings = settings;
    }

    public void check(Instance instance) {
        for (int i = 0; i < instance.getChecksCount(); i++) {
            Check check = instance.getChecks(i);
            if (!ActiveCheck.isActive(check)) {
                continue;
            }
            String field = "instance.checks[" + i + "]";
            if (!settings.enabled()) {
                throw InstanceRequests.invalid(
                        field,
                        InstanceRequests.quote(check.getName()) + " is an active check",
                        "a reported check, because checks.enabled is off on this member");
            }
            byte[] literal = NetUtil.createByteArrayFromIpAddressString(instance.getAddress());
            if (literal != null && !allowed(literal)) {
                throw InstanceRequests.invalid(
                        "instance.address",
                        instance.getAddress(),
                        "an address within checks.allowed, " + settings.allowed()
                                + ", because the instance has an active check");
            }
        }
    }

    private boolean allowed(byte[] address) {
        try {
            InetAddress parsed = InetAddress.getByAddress(address);
            return settings.allowed().stream().anyMatch(range -> range.contains(parsed));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
