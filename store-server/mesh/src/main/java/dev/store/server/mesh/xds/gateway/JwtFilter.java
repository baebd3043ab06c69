package dev.store.server.mesh.xds.gateway;

import com.google.protobuf.Any;
import com.google.protobuf.Empty;
import com.google.protobuf.util.Durations;
import dev.store.api.internal.Sha256;
import dev.store.api.v1.GatewayIssuer;
import dev.store.server.discovery.directory.HostAddress;
import dev.store.server.mesh.gateway.EffectiveRoute;
import dev.store.server.mesh.gateway.KeySets;
import dev.store.server.mesh.gateway.TokenChecks;
import dev.store.server.mesh.xds.resource.EnvoyTraits;
import dev.store.server.mesh.xds.resource.TransportSocketBuilder;
import dev.store.server.mesh.xds.sidecar.ProxyResources;
import dev.store.server.mesh.xds.v3.Cluster;
import dev.store.server.mesh.xds.v3.DataSource;
import dev.store.server.mesh.xds.v3.HttpUri;
import dev.store.server.mesh.xds.v3.JwksAsyncFetch;
import dev.store.server.mesh.xds.v3.JwtAuthentication;
import dev.store.server.mesh.xds.v3.JwtClaimToHeader;
import dev.store.server.mesh.xds.v3.JwtHeader;
import dev.store.server.mesh.xds.v3.JwtProvider;
import dev.store.server.mesh.xds.v3.JwtRequirement;
import dev.store.server.mesh.xds.v3.JwtRequirementOrList;
import dev.store.server.mesh.xds.v3.PerRouteConfig;
import dev.store.server.mesh.xds.v3.RemoteJwks;
import dev.store.server.mesh.xds.v3.Route;
import dev.store.server.mesh.xds.v3.StringMatcher;
import dev.store.server.mesh.xds.v3.SubjectAltNameMatcher;
import dev.store.server.mesh.xds.v3.TypedExtensionConfig;
import dev.store.server.mesh.xds.v3.UpstreamTlsContext;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds Envoy's JWT filter, and the clusters through which it fetches key sets.
 *
 * <p>The filter defines requirements, and a route names one. The name lists the issuers, so it means the same in every
 * version of the gateway. If a proxy has a route but not yet its requirement, it responds with 403.
 */
final class JwtFilter {

    static final String NAME = GatewayResources.JWT_FILTER;

    private static final String SYSTEM_CAS = "/etc/ssl/certs/ca-certificates.crt";
    private static final long FETCH_TIMEOUT_SECONDS = 5;
    private static final long CACHE_MINUTES = 5;

    /** Each dot in the name of a claim doubles its readings. With more dots, all of them are read alike. */
    private static final int MIXED_DOTS = 4;

    private JwtFilter() {}

    /** Makes a route require a token from one of some issuers; see {@link EffectiveRoute#jwt}. */
    static void require(Route.Builder route, List<String> issuers) {
        PerRouteConfig requirement = PerRouteConfig.newBuilder()
                .setRequirementName(String.join(",", issuers))
                .build();
        route.putTypedPerFilterConfig(NAME, Any.pack(requirement));
    }

    static TypedExtensionConfig configuration(TokenChecks checks, EnvoyTraits envoy) {
        JwtAuthentication.Builder filter = JwtAuthentication.newBuilder();
        checks.issuers().forEach(issuer -> filter.putProviders(issuer.getName(), provider(issuer, envoy)));
        checks.requirements().stream()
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

    private static JwtProvider provider(GatewayIssuer issuer, EnvoyTraits envoy) {
        JwtProvider.Builder provider = JwtProvider.newBuilder()
                .setIssuer(issuer.getIssuer())
                .addAllAudiences(issuer.getAudiencesList())
                .setForward(issuer.getForwardToken())
                .setRequireExpiration(true)
                // By default Envoy also takes a token from the query, where it would end up in access logs.
                .addFromHeaders(JwtHeader.newBuilder().setName("Authorization").setValuePrefix("Bearer "))
                // Some clients copy the scheme from the token_type of their OAuth response.
                .addFromHeaders(JwtHeader.newBuilder().setName("Authorization").setValuePrefix("bearer "));
        new TreeMap<>(issuer.getClaimHeadersMap()).forEach((claim, header) -> addClaim(provider, claim, header, envoy));
        if (issuer.getJwksUrl().isEmpty()) {
            return provider.setLocalJwks(DataSource.newBuilder().setInlineString(issuer.getJwks()))
                    .build();
        }
        return provider.setRemoteJwks(RemoteJwks.newBuilder()
                        .setHttpUri(HttpUri.newBuilder()
                                .setUri(issuer.getJwksUrl())
                                .setCluster(clusterName(issuer))
                                .setTimeout(Durations.fromSeconds(FETCH_TIMEOUT_SECONDS)))
                        .setCacheDuration(
                                issuer.hasJwksCacheDurationMs()
                                        ? Durations.fromMillis(issuer.getJwksCacheDurationMs())
                                        : Durations.fromMinutes(CACHE_MINUTES))
                        // An issuer that is down must not keep the other routes from being served.
                        .setAsyncFetch(JwksAsyncFetch.newBuilder().setFastListener(true)))
                .build();
    }

    /** A dot leads into a nested object, or is part of a name. Envoy gets each reading, and skips those that a token lacks. */
    private static void addClaim(JwtProvider.Builder provider, String claim, String header, EnvoyTraits envoy) {
        provider.addClaimToHeadersBuilder().setClaimName(claim).setHeaderName(header);
        if (!envoy.isRecent()) {
            return;
        }
        long dots = claim.chars().filter(c -> c == '.').count();
        for (List<String> path : dots > MIXED_DOTS ? List.of(List.of(claim)) : readings(claim)) {
            if (path.size() <= dots && !path.contains("")) {
                JwtClaimToHeader.Builder reading =
                        provider.addClaimToHeadersBuilder().setHeaderName(header);
                path.forEach(key -> reading.addClaimPathBuilder().setKey(key));
            }
        }
    }

    /** All ways to split a name at some of its dots. */
    private static List<List<String>> readings(String claim) {
        List<List<String>> paths = new ArrayList<>(List.of(List.of(claim)));
        for (int dot = claim.indexOf('.'); dot >= 0; dot = claim.indexOf('.', dot + 1)) {
            for (List<String> rest : readings(claim.substring(dot + 1))) {
                paths.add(Stream.concat(Stream.of(claim.substring(0, dot)), rest.stream())
                        .toList());
            }
        }
        return paths;
    }

    /** The name depends only on the server, because a fetch fails if its cluster is removed, as it would be when an issuer is renamed. */
    static String clusterName(GatewayIssuer issuer) {
        URI url = URI.create(issuer.getJwksUrl());
        String server = url.getScheme() + " " + url.getRawAuthority() + " " + issuer.getJwksCa();
        byte[] hash = Sha256.newDigest().digest(server.getBytes(StandardCharsets.UTF_8));
        return ProxyResources.STATIC_CLUSTER + "jwks+" + HexFormat.of().formatHex(hash, 0, Long.BYTES);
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
        UpstreamTlsContext.Builder tls = UpstreamTlsContext.newBuilder()
                .setCommonTlsContext(TransportSocketBuilder.proxyAsClient())
                .setSni(isAddress ? "" : host);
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
