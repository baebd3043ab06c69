package dev.store.server.mesh.xds.resource;

import dev.store.api.v1.Encryption;
import dev.store.api.v1.TrafficAuthorization;
import dev.store.api.v1.TrafficPolicy;
import dev.store.server.mesh.policy.CallerRules;
import dev.store.server.mesh.xds.v3.HeaderMatcher;
import dev.store.server.mesh.xds.v3.HttpRbac;
import dev.store.server.mesh.xds.v3.NetworkRbac;
import dev.store.server.mesh.xds.v3.PathMatcher;
import dev.store.server.mesh.xds.v3.RbacRules;
import dev.store.server.mesh.xds.v3.RbacRules.Permission;
import dev.store.server.mesh.xds.v3.RbacRules.Principal;
import dev.store.server.mesh.xds.v3.RbacRules.RBAC;
import dev.store.server.mesh.xds.v3.RegexMatcher;
import dev.store.server.mesh.xds.v3.StringMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Translates the {@linkplain CallerRules authorization rules} of a policy into the RBAC filters of Envoy and of gRPC servers. */
public final class RbacBuilder {
    /** The name of the HTTP filter. */
    public static final String HTTP_FILTER = "envoy.filters.http.rbac";

    /** The name of the network filter. */
    public static final String TCP_FILTER = "envoy.filters.network.rbac";

    /** The filters differ in what they can see of a call. */
    private enum Filter {
        HTTP,
        TCP,
        GRPC
    }

    private RbacBuilder() {}

    /**
     * The policy to enforce on a server that may not read its own service. The server must not learn the rules, and must not accept
     * more than they do. It requires certificates, and denies all calls if any rules are enforced.
     */
    public static TrafficPolicy unreadable(TrafficPolicy actual) {
        TrafficPolicy.Builder policy = TrafficPolicy.newBuilder();
        policy.getTlsBuilder().setMode(Encryption.ENCRYPTION_MUTUAL);
        if (CallerRules.isEnforced(actual)) {
            policy.setAuthorization(TrafficAuthorization.getDefaultInstance());
        }
        return policy.build();
    }

    /**
     * The HTTP filter of a sidecar. Its listener always accepts plaintext connections, for health checks, so this filter also enforces
     * {@code tls.mode: mutual}.
     */
    public static HttpRbac.RBAC http(TrafficPolicy policy) {
        HttpRbac.RBAC.Builder filter = HttpRbac.RBAC.newBuilder();
        if (CallerRules.isEnforced(policy)) {
            return filter.setRules(allow(CallerRules.of(policy), Filter.HTTP)).build();
        }
        if (policy.getTls().getMode() == Encryption.ENCRYPTION_MUTUAL) {
            filter.setRules(allow(CallerRules.certifiedCallers(policy), Filter.HTTP));
        }
        if (policy.hasAuthorization()) {
            filter.setShadowRules(allow(CallerRules.of(policy), Filter.HTTP));
        }
        return filter.build();
    }

    /** The network filter of a sidecar in front of a TCP application. */
    public static NetworkRbac.RBAC tcp(TrafficPolicy policy) {
        RBAC rules = allow(
                CallerRules.of(policy).stream()
                        .filter(CallerRules.Rule::appliesToTcp)
                        .toList(),
                Filter.TCP);
        NetworkRbac.RBAC.Builder filter = NetworkRbac.RBAC.newBuilder().setStatPrefix("inbound.");
        if (!policy.hasAuthorization()) {
            return filter.build();
        }
        return (CallerRules.isEnforced(policy) ? filter.setRules(rules) : filter.setShadowRules(rules)).build();
    }

    /** The filter of a gRPC server, for a policy that is enforced; see gRFC A41. */
    static HttpRbac.RBAC grpc(TrafficPolicy policy) {
        return HttpRbac.RBAC
                .newBuilder()
                .setRules(allow(CallerRules.of(policy), Filter.GRPC))
                .build();
    }

    private static RBAC allow(List<CallerRules.Rule> rules, Filter filter) {
        RBAC.Builder rbac = RBAC.newBuilder().setAction(RBAC.Action.ALLOW);
        for (CallerRules.Rule rule : rules) {
            RbacRules.Policy.Builder policy = RbacRules.Policy.newBuilder().addPermissions(permission(rule, filter));
            rule.identities().forEach(identity -> policy.addPrincipals(principal(identity)));
            if (rule.identities().isEmpty()) {
                policy.addPrincipals(Principal.newBuilder().setAny(true));
            }
            rbac.putPolicies(rule.name(), policy.build());
        }
        return rbac.build();
    }

    private static Principal principal(String identity) {
        StringMatcher.Builder name = StringMatcher.newBuilder();
        if (identity.equals(CallerRules.ANY)) {
            // grpc-java rejects a principal without a matcher.
            name.getSafeRegexBuilder().setRegex(".+");
        } else if (identity.endsWith(CallerRules.ANY)) {
            name.setPrefix(CallerRules.withoutStar(identity));
        } else {
            name.setExact(identity);
        }
        return Principal.newBuilder()
                .setAuthenticated(Principal.Authenticated.newBuilder().setPrincipalName(name))
                .build();
    }

    private static Permission permission(CallerRules.Rule rule, Filter filter) {
        List<Permission> all = new ArrayList<>();
        if (!rule.methods().isEmpty()) {
            all.add(anyOf(rule.methods().stream()
                    .map(method -> header(HeaderMatcher.newBuilder()
                            .setName(":method")
                            .setStringMatch(StringMatcher.newBuilder().setExact(method))))));
        }
        if (rule.hasPaths()) {
            Stream<Permission> exact = rule.paths().stream()
                    .map(path -> path(StringMatcher.newBuilder().setExact(path)));
            all.add(anyOf(rule.prefixes().isEmpty() ? exact : Stream.concat(exact, Stream.of(prefixes(rule, filter)))));
        }
        if (rule.identities().isEmpty() && filter == Filter.HTTP) {
            // An upgraded connection is a tunnel, through which an anonymous caller could send any request.
            all.add(not(header(HeaderMatcher.newBuilder().setName("upgrade").setPresentMatch(true))));
        }
        return all.isEmpty() ? Permission.newBuilder().setAny(true).build() : allOf(all);
    }

    private static Permission prefixes(CallerRules.Rule rule, Filter filter) {
        Permission any = anyOf(rule.prefixes().stream()
                .map(prefix -> path(StringMatcher.newBuilder().setPrefix(prefix))));
        if (filter == Filter.GRPC) {
            // A gRPC server looks a method up by its exact path, so no other spelling reaches it.
            return any;
        }
        RegexMatcher.Builder ambiguous = RegexMatcher.newBuilder().setRegex(CallerRules.AMBIGUOUS_PATH);
        return allOf(List.of(any, not(path(StringMatcher.newBuilder().setSafeRegex(ambiguous)))));
    }

    private static Permission path(StringMatcher.Builder matcher) {
        return Permission.newBuilder()
                .setUrlPath(PathMatcher.newBuilder().setPath(matcher))
                .build();
    }

    private static Permission header(HeaderMatcher.Builder matcher) {
        return Permission.newBuilder().setHeader(matcher).build();
    }

    private static Permission not(Permission permission) {
        return Permission.newBuilder().setNotRule(permission).build();
    }

    private static Permission anyOf(Stream<Permission> permissions) {
        return Permission.newBuilder()
                .setOrRules(Permission.Set.newBuilder().addAllRules(permissions.toList()))
                .build();
    }

    private static Permission allOf(List<Permission> permissions) {
        return Permission.newBuilder()
                .setAndRules(Permission.Set.newBuilder().addAllRules(permissions))
                .build();
    }
}
