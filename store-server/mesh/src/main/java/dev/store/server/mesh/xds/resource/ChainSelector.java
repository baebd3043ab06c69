package dev.store.server.mesh.xds.resource;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.xds.v3.ServerNameInput;
import dev.store.server.mesh.xds.v3.XdsCore;
import dev.store.server.mesh.xds.v3.XdsMatcher.Matcher;
import java.util.Map;
import java.util.SortedMap;

/**
 * Builds the matcher that selects a listener's filter chain. Envoy drains the connections of a chain that changes. The matcher is not
 * part of any chain, so it can change without that effect.
 */
public final class ChainSelector {
    private static final XdsCore.TypedExtensionConfig SERVER_NAME =
            extension("server-name", ServerNameInput.getDefaultInstance());

    private ChainSelector() {}

    /** Gives all new connections to one chain. */
    public static Matcher always(String chain) {
        return Matcher.newBuilder().setOnNoMatch(select(chain)).build();
    }

    /**
     * Selects the chain of the exact server name (SNI), or else that of the longest wildcard.
     *
     * @param chains by host name or wildcard, with an entry for {@link HostPatterns#ANY}
     */
    public static Matcher byServerName(SortedMap<String, String> chains) {
        Matcher.Builder exact = Matcher.newBuilder();
        Matcher.Builder wildcards = Matcher.newBuilder();
        chains.entrySet().stream()
                .sorted(Map.Entry.comparingByKey(HostPatterns.NARROWEST_FIRST))
                .forEach(entry -> {
                    String name = entry.getKey();
                    Matcher.OnMatch chain = select(entry.getValue());
                    if (name.equals(HostPatterns.ANY)) {
                        wildcards.setOnNoMatch(chain);
                    } else if (name.startsWith("*")) {
                        wildcards
                                .getMatcherListBuilder()
                                .addMatchersBuilder()
                                .setOnMatch(chain)
                                .getPredicateBuilder()
                                .getSinglePredicateBuilder()
                                .setInput(SERVER_NAME)
                                .getValueMatchBuilder()
                                .setSuffix(name.substring(1));
                    } else {
                        exact.getMatcherTreeBuilder()
                                .setInput(SERVER_NAME)
                                .getExactMatchMapBuilder()
                                .putMap(name, chain);
                    }
                });
        return exact.setOnNoMatch(Matcher.OnMatch.newBuilder().setMatcher(wildcards))
                .build();
    }

    private static Matcher.OnMatch select(String chain) {
        return Matcher.OnMatch.newBuilder()
                .setAction(extension("chain", StringValue.of(chain)))
                .build();
    }

    private static XdsCore.TypedExtensionConfig extension(String name, Message config) {
        return XdsCore.TypedExtensionConfig.newBuilder()
                .setName(name)
                .setTypedConfig(Any.pack(config))
                .build();
    }
}
