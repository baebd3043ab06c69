package dev.store.server.compat.xds.gateway;

import com.google.protobuf.Any;
import com.google.protobuf.Empty;
import com.google.protobuf.util.Durations;
import dev.store.api.v1.GatewayIssuer;
import dev.store.server.compat.xds.sidecar.ProxyResources;
import dev.store.server.compat.xds.v3.Cluster;
import dev.store.server.compat.xds.v3.DataSource;
import dev.store.server.compat.xds.v3.HttpUri;
import dev.store.server.compat.xds.v3.JwksAsyncFetch;
import dev.store.server.compat.xds.v3.JwtAuthentication;
import dev.store.server.compat.xds.v3.JwtHeader;
import dev.store.server.compat.xds.v3.JwtProvider;
import dev.store.server.compat.xds.v3.JwtRequirement;
import dev.store.server.compat.xds.v3.JwtRequirementOrList;
import dev.store.server.compat.xds.v3.PerRouteConfig;
import dev.store.server.compat.xds.v3.RemoteJwks;
import dev.store.server.compat.xds.v3.Route;
import dev.store.server.compat.xds.v3.StringMatcher;
import dev.store.server.compat.xds.v3.SubjectAltNameMatcher;
import dev.store.server.compat.xds.v3.TypedExtensionConfig;
import dev.store.server.compat.xds.v3.UpstreamTlsContext;
import dev.store.server.core.gateway.EffectiveRoute;
import dev.store.server.core.gateway.KeySets;
import dev.store.server.core.records.HostAddress;
import java.net.URI;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * Builds Envoy's JWT filter, and the clusters through which it fetches key sets.
 *
 * <p>The filter defines requirements, and a route names one. The name lists the issuers, so it means the same in every
 * version of the gateway. If a proxy has a route but not yet its requirement, it responds with 403.
 */
final class JwtFilter {

    static final String NAME = GatewayResources.PREFIX + "jwt";

    private static final String SYSTEM_CAS = "/etc/ssl/certs/ca-certificates.crt";
    private static final long FETCH_TIMEOUT_SECONDS = 5;
    private static final long CACHE_MINUTES = 5;

    private JwtFilter() {}

    /** Makes a route require a token from one of some issuers; see {@link EffectiveRoute#jwt}. */
    static void require(Route.Builder route, List<String> issuers) {
        PerRouteConfig requirement = PerRouteConfig.newBuilder()
                .setRequirementName(String.join(",", issuers))
                .build();
        route.putTypedPerFilterConfig(NAME, Any.pack(requirement));
    }

    /** @param requirements the lists of issuers that routes may name */
    static TypedExtensionConfig configuration(List<GatewayIssuer> issuers, Collection<List<String>> requirements) {
        JwtAuthentication.Builder filter = JwtAuthentication.newBuilder();
        issuers.forEach(issuer -> filter.putProviders(issuer.getName(), provider(issuer)));
        requirements.stream()
                .sorted(Comparator.comparing(List::toString))
                .forEach(names -> filter.putRequirementMap(String.join(",", names), requirement(names)));
        return TypedExtensionConfig.newBuilder()
                .setName(NAME)
                .setTypedConfig(Any.pack(filter.build()))
                .build();
    }

    private static JwtRequirement requirement(List<String> names) {
        JwtRequirement.Builder result = JwtRequirement.newBuilder();
        if (names.size() == 1) {
            return result.setProviderName(names.get(0)).build();
        }
        JwtRequirementOrList.Builder any = result.getRequiresAnyBuilder();
        names.stream()
                .filter(name -> !name.equals(EffectiveRoute.NO_TOKEN))
                .forEach(name -> any.addRequirementsBuilder().setProviderName(name));
        if (names.contains(EffectiveRoute.NO_TOKEN)) {
            any.addRequirementsBuilder().setAllowMissing(Empty.getDefaultInstance());
        }
        return result.build();
    }

    private static JwtProvider provider(GatewayIssuer issuer) {
        JwtProvider.Builder provider = JwtProvider.newBuilder()
                .setIssuer(issuer.getIssuer())
                .addAllAudiences(issuer.getAudiencesList())
                .setForward(issuer.getForwardToken())
                .setRequireExpiration(true)
                // By default Envoy also takes a token from the query, where it would end up in access logs.
                .addFromHeaders(JwtHeader.newBuilder().setName("Authorization").setValuePrefix("Bearer "))
                // Some clients copy the scheme from the token_type of their OAuth response.
                .addFromHeaders(JwtHeader.newBuilder().setName("Authorization").setValuePrefix("bearer "));
        new TreeMap<>(issuer.getClaimHeadersMap())
                .forEach((claim, header) ->
                        provider.addClaimToHeadersBuilder().setClaimName(claim).setHeaderName(header));
        if (issuer.getJwksUrl().isEmpty()) {
            return provider.setLocalJwks(DataSource.newBuilder().setInlineString(issuer.getJwks()))
                    .build();
        }
        return provider.setRemoteJwks(RemoteJwks.newBuilder()
                        .setHttpUri(HttpUri.newBuilder()
                                .setUri(issuer.getJwksUrl())
                                .setCluster(clusterName(issuer))
                                .setTimeout(Durations.fromSeconds(FETCH_TIMEOUT_SECONDS)))
                        .setCacheDuration(Durations.fromMinutes(CACHE_MINUTES))
                        // An issuer that is down must not keep the other routes from being served.
                        .setAsyncFetch(JwksAsyncFetch.newBuilder().setFastListener(true)))
                .build();
    }

    static String clusterName(GatewayIssuer issuer) {
        return ProxyResources.STATIC_CLUSTER + "jwks+" + issuer.getName();
    }

    /** The cluster for the host of an issuer's key set. */
    static Cluster cluster(GatewayIssuer issuer) {
        URI url = URI.create(issuer.getJwksUrl());
        boolean https = url.getScheme().equals("https");
        String ip = HostAddress.canonicalIp(KeySets.host(url));
        String host = ip == null ? KeySets.host(url) : ip;
        Cluster.Builder cluster = Cluster.newBuilder()
                .setName(clusterName(issuer))
                .setType(ip == null ? Cluster.DiscoveryType.STRICT_DNS : Cluster.DiscoveryType.STATIC)
                .setDnsLookupFamily(Cluster.DnsLookupFamily.V4_PREFERRED);
        cluster.getLoadAssignmentBuilder()
                .setClusterName(clusterName(issuer))
                .addEndpointsBuilder()
                .addLbEndpointsBuilder()
                .getEndpointBuilder()
                .getAddressBuilder()
                .getSocketAddressBuilder()
                .setAddress(host)
                .setPortValue(url.getPort() > 0 ? url.getPort() : https ? 443 : 80);
        if (https) {
            cluster.getTransportSocketBuilder()
                    .setName("envoy.transport_sockets.tls")
                    .setTypedConfig(Any.pack(tls(issuer, host, ip != null)));
        }
        return cluster.build();
    }

    private static UpstreamTlsContext tls(GatewayIssuer issuer, String host, boolean isAddress) {
        UpstreamTlsContext.Builder tls = UpstreamTlsContext.newBuilder().setSni(isAddress ? "" : host);
        tls.getCommonTlsContextBuilder()
                .getValidationContextBuilder()
                .setTrustedCa(
                        issuer.getJwksCa().isEmpty()
                                ? DataSource.newBuilder().setFilename(SYSTEM_CAS)
                                : DataSource.newBuilder().setInlineString(issuer.getJwksCa()))
                .addMatchTypedSubjectAltNamesBuilder()
                .setSanType(isAddress ? SubjectAltNameMatcher.SanType.IP_ADDRESS : SubjectAltNameMatcher.SanType.DNS)
                .setMatcher(StringMatcher.newBuilder().setExact(host));
        return tls.build();
    }
}
