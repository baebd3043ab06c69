package dev.store.api.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests lookups through a cache like the JVM's, which keeps the first result for each spelling of a name. */
class HostLookupTest {
    private static final String HOST = "members.of-the-cluster.in-a-long-namespace.svc.cluster.local";

    /** An empty address means that the name does not resolve. */
    private final Map<String, String> cache = new HashMap<>();

    private String address = "10.0.0.1";

    private final HostLookup lookup = new HostLookup(HOST, host -> {
        String known = cache.computeIfAbsent(host, spelling -> address);
        if (known.isEmpty()) {
            throw new UnknownHostException(host);
        }
        return InetAddress.getAllByName(known);
    });

    private String lookUp() throws UnknownHostException {
        var found = lookup.addresses();
        lookup.compareSpellings(found);
        return found.get(0).getHostAddress();
    }

    @Test
    void aChangedAddressIsSeenAtOnce() throws Exception {
        assertThat(lookUp()).isEqualTo("10.0.0.1");
        address = "10.0.0.2";

        assertThat(lookUp()).isEqualTo("10.0.0.2");
    }

    @Test
    void aNameThatDidNotResolveWorksAsSoonAsItDoes() throws Exception {
        address = "";
        assertThatThrownBy(this::lookUp).isInstanceOf(UnknownHostException.class);
        address = "10.0.0.2";

        assertThat(lookUp()).isEqualTo("10.0.0.2");
    }

    @Test
    void anEntryOfAHostsFileThatDistinguishesCaseIsNotBypassed() throws Exception {
        cache.put(HOST, "10.9.9.9");

        assertThat(lookUp()).isEqualTo("10.9.9.9");
        assertThat(lookUp()).isEqualTo("10.9.9.9");
    }
}
