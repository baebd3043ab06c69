package dev.store.server.mesh.gateway;

import dev.store.api.v1.GatewayHost;
import dev.store.api.v1.GatewaySpec;
import dev.store.server.kernel.tls.ProxyCertificates;
import dev.store.server.mesh.policy.HostPatterns;
import dev.store.server.mesh.policy.PolicyDocument;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that gateways present to their clients. A gateway only names them. The files stay in each member's
 * directory of proxy certificates, in a subdirectory for the proxies' user, so no private key enters the Raft log.
 */
public final class GatewayCertificates {

    /** Names a certificate that a member generates, for a first try without any files. */
    public static final String SELF_SIGNED = "self-signed";

    private static final int LISTED_PROBLEMS = 10;
    private static final int DNS_NAME = 2;
    private static final int URI = 6;
    private static final int IP_ADDRESS = 7;

    private volatile @Nullable ProxyCertificates files;

    /** Sets the directory, before the node serves requests. Without one, only self-signed certificates exist. */
    public void use(ProxyCertificates directory) {
        files = directory;
    }

    /** The name of a host's certificate; empty if it has none. */
    public static String nameFor(GatewaySpec spec, GatewayHost host) {
        return host.getCertificate().isEmpty() ? spec.getCertificate() : host.getCertificate();
    }

    /** The user as which the proxies of a gateway authenticate. */
    public static String identity(GatewaySpec spec) {
        return spec.getIdentity().isEmpty() ? spec.getGateway() : spec.getIdentity();
    }

    /** Reports each certificate that this member lacks, or that clients or Envoy would refuse. */
    void check(GatewaySpec spec, PolicyDocument document) {
        Set<String> reported = new HashSet<>();
        for (int i = 0; i < spec.getHostsCount(); i++) {
            GatewayHost host = spec.getHosts(i);
            String name = nameFor(spec, host);
            String problem = problem(identity(spec), name, host);
            if (problem != null && reported.add(problem)) {
                document.problem(
                        host.getCertificate().isEmpty() ? "certificate" : "hosts[" + i + "].certificate", problem);
            }
        }
    }

    private @Nullable String problem(String user, String name, GatewayHost host) {
        if (name.isEmpty() || name.equals(SELF_SIGNED)) {
            return null;
        }
        ProxyCertificates directory = files;
        if (directory == null) {
            return name + " is missing, because this member has no directory of certificates (expected: the setting"
                    + " tls.proxy-certificates, or " + SELF_SIGNED + " for a test)";
        }
        ProxyCertificates.Pair pair = directory.ofGateway(user, name);
        if (pair == null) {
            return name + " is missing or unusable (expected: " + user + "/" + name + ".pem and " + user + "/" + name
                    + "-key.pem in tls.proxy-certificates on every member; `store status` lists unusable files)";
        }
        X509Certificate certificate = pair.leaf();
        if (certificate.getNotAfter().toInstant().isBefore(Instant.now())) {
            return name + " expired at " + certificate.getNotAfter().toInstant() + " (expected: a renewed certificate)";
        }

        List<String> names = names(certificate);
        return host.getNamesList().stream()
                .filter(wanted -> !wanted.equals(HostPatterns.ANY) && !isValidFor(names, wanted))
                .map(wanted -> name + " is not valid for " + wanted
                        + " (expected: a certificate with that subject alternative name)")
                .findFirst()
                .orElse(null);
    }

    /** Keeps a certificate in use if its replacement lacks a host name that a gateway serves with it. */
    public void checkRenewals(GatewayView gateways) {
        Objects.requireNonNull(files).checkRenewals((file, before, after) -> {
            List<String> had = names(before);
            List<String> has = names(after);
            return gateways.specs()
                    .flatMap(spec -> spec.getHostsList().stream()
                            .filter(host -> file.equals(identity(spec) + "/" + nameFor(spec, host)))
                            .flatMap(host -> host.getNamesList().stream())
                            .filter(name -> isValidFor(had, name) && !isValidFor(has, name))
                            .map(name -> name + " of the gateway " + spec.getGateway()))
                    .findFirst();
        });
    }

    /** Describes the certificates of published gateways that are missing, have expired or lack a name, for operators. */
    public List<String> problems(GatewayView gateways) {
        return gateways.specs()
                .flatMap(spec -> spec.getHostsList().stream()
                        .flatMap(host -> Stream.ofNullable(problem(identity(spec), nameFor(spec, host), host)))
                        .map(problem -> "gateway " + spec.getGateway() + ": the certificate " + problem))
                .distinct()
                .limit(LISTED_PROBLEMS)
                .toList();
    }

    /** All names of the proxies' own certificates that are valid for a name. */
    public List<String> aliases(String name) {
        return Stream.ofNullable(files)
                .flatMap(ProxyCertificates::identities)
                .map(GatewayCertificates::names)
                .filter(names -> isValidFor(names, name.toLowerCase(Locale.ROOT)))
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    private static boolean isValidFor(List<String> names, String wanted) {
        return names.contains(wanted) || names.contains(wanted.replaceFirst("^[^.]+", "*"));
    }

    private static List<String> names(X509Certificate certificate) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(name -> Set.<Object>of(DNS_NAME, URI, IP_ADDRESS).contains(name.get(0)))
                    .map(name -> name.get(1).toString().toLowerCase(Locale.ROOT))
                    .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }
}
