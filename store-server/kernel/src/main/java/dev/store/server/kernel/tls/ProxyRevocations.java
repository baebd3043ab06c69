package dev.store.server.kernel.tls;

import static dev.store.server.kernel.tls.TlsCredentials.isFrom;

import com.google.common.collect.Comparators;
import dev.store.api.internal.Sha256;
import java.security.MessageDigest;
import java.security.cert.CRLException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The certificate revocation lists (CRLs) that proxies get. Once Envoy has any CRL, it refuses every certificate whose issuer has no
 * current one. An incomplete or outdated set stops calls between applications, so it is reported. Only
 * {@code tls.proxy-revocations: soft-fail} withholds it, which lets revoked certificates pass.
 *
 * @param pem empty if proxies get no CRL
 * @param leavesOnly whether a CA that has issued only other CAs lacks a CRL, so that proxies cannot check those CAs
 * @param digest identifies the revoked certificates, and stays the same when a list is only renewed; empty without a CRL
 */
public record ProxyRevocations(String pem, boolean leavesOnly, String digest) {
    static final ProxyRevocations NONE = new ProxyRevocations("", false, "");

    /** A list is withdrawn this long before it expires, so that no proxy has an expired one. */
    private static final Duration MARGIN = Duration.ofSeconds(30);

    /** A list is reported in the last tenth of its validity, and at least this long before it expires. */
    private static final Duration SHORTEST_NOTICE = Duration.ofHours(1);

    private static final int CRL_SIGN = 6;

    /**
     * Selects the lists to send.
     *
     * @param trusted the CAs that proxies trust
     * @param chains the certificates with which proxies call each other, each followed by its intermediate CAs
     * @param hardFail whether to send the lists even if proxies then refuse certificates that are not revoked
     */
    static ProxyRevocations select(
            List<X509CRL> lists,
            List<X509Certificate> trusted,
            List<List<X509Certificate>> chains,
            Instant now,
            boolean hardFail,
            Consumer<String> problems) {
        Set<X509Certificate> cas = new LinkedHashSet<>(trusted);
        chains.forEach(chain -> cas.addAll(chain.subList(1, chain.size())));
        // The list that is missing may be the only one with entries, so hard-fail cannot conclude that nothing is
        // revoked.
        if (!hardFail
                && lists.stream()
                        .noneMatch(list -> list.getRevokedCertificates() != null
                                && cas.stream().anyMatch(ca -> isFrom(list, ca)))) {
            return NONE;
        }
        chains.stream()
                .map(chain -> chain.get(0))
                .filter(leaf -> lists.stream().anyMatch(list -> list.isRevoked(leaf)))
                .forEach(leaf -> problems.accept("tls.proxy-certificates: the certificate of "
                        + TlsCredentials.subject(leaf) + " is revoked; replace or delete its files"));
        // Checking only the leaves would let those of a revoked CA pass.
        boolean checksCas =
                hardFail && cas.stream().anyMatch(ca -> lists.stream().anyMatch(list -> list.isRevoked(ca)));
        boolean leavesOnly = false;
        for (X509Certificate ca : cas) {
            boolean maySign = ca.getKeyUsage() == null || ca.getKeyUsage()[CRL_SIGN];
            List<X509CRL> current = lists.stream()
                    .filter(list -> isCurrent(list, now) && isFrom(list, ca))
                    .toList();
            if (maySign && !current.isEmpty()) {
                if (current.stream().allMatch(list -> expiresSoon(list, now))) {
                    problems.accept("tls.revocations: the CRL of " + TlsCredentials.subject(ca) + " expires at "
                            + current.stream()
                                    .map(list -> list.getNextUpdate().toInstant())
                                    .reduce(now, Comparators::max)
                            + " (expected: a renewed one, because proxies need a current CRL)");
                }
                continue;
            }
            if (!checksCas
                    && chains.stream().noneMatch(chain -> hasIssued(ca, chain.get(0)))
                    && cas.stream().anyMatch(other -> hasIssued(ca, other))) {
                leavesOnly = true;
                continue;
            }
            problems.accept("tls.revocations: proxies "
                    + (hardFail ? "refuse all certificates of a CA" : "accept revoked certificates")
                    + ", because there is no current CRL of " + TlsCredentials.subject(ca)
                    + " (expected: one from each CA that proxies trust, which needs the key usage cRLSign)"
                    + (hardFail ? "; tls.proxy-revocations: soft-fail would accept them, and also revoked ones" : ""));
            if (!hardFail) {
                return NONE;
            }
        }
        List<X509CRL> sent =
                lists.stream().filter(list -> hardFail || isCurrent(list, now)).toList();
        return new ProxyRevocations(
                sent.stream().map(ProxyRevocations::encode).collect(Collectors.joining()), leavesOnly, digestOf(sent));
    }

    /** Replaces each list that is not valid yet with the previous lists of its issuer, while those are current. */
    static List<X509CRL> holdBack(List<X509CRL> lists, List<X509CRL> previous, Instant now, Consumer<String> problems) {
        Set<X509CRL> usable = new LinkedHashSet<>();
        for (X509CRL list : lists) {
            Instant start = list.getThisUpdate().toInstant();
            List<X509CRL> kept = previous.stream()
                    .filter(old ->
                            isCurrent(old, now) && old.getIssuerX500Principal().equals(list.getIssuerX500Principal()))
                    .toList();
            if (start.isAfter(now) && !kept.isEmpty()) {
                problems.accept("proxies keep their previous CRL of "
                        + TlsCredentials.escaped(list.getIssuerX500Principal().getName())
                        + ": the one in tls.revocations is not valid before " + start
                        + " (expected: a CRL that is valid now)");
                usable.addAll(kept);
            } else {
                usable.add(list);
            }
        }
        return List.copyOf(usable);
    }

    private static boolean expiresSoon(X509CRL list, Instant now) {
        if (list.getNextUpdate() == null) {
            return false;
        }
        Instant end = list.getNextUpdate().toInstant();
        Duration tenth = Duration.between(list.getThisUpdate().toInstant(), end).dividedBy(10);
        return now.plus(Comparators.max(tenth, SHORTEST_NOTICE)).isAfter(end);
    }

    private static boolean hasIssued(X509Certificate ca, X509Certificate other) {
        return other.getIssuerX500Principal().equals(ca.getSubjectX500Principal())
                && !other.getSubjectX500Principal().equals(ca.getSubjectX500Principal());
    }

    private static boolean isCurrent(X509CRL list, Instant now) {
        return !list.getThisUpdate().toInstant().isAfter(now)
                && (list.getNextUpdate() == null
                        || list.getNextUpdate().toInstant().isAfter(now.plus(MARGIN)));
    }

    private static String encode(X509CRL list) {
        try {
            return "-----BEGIN X509 CRL-----\n"
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(list.getEncoded())
                    + "\n-----END X509 CRL-----\n";
        } catch (CRLException e) {
            throw new IllegalStateException("a CRL that was parsed cannot be encoded", e);
        }
    }

    private static String digestOf(List<X509CRL> lists) {
        MessageDigest digest = Sha256.newDigest();
        lists.stream()
                .filter(list -> list.getRevokedCertificates() != null)
                .flatMap(list -> list.getRevokedCertificates().stream())
                .map(entry -> entry.getSerialNumber())
                .sorted()
                .forEach(serial -> digest.update(serial.toByteArray()));
        return HexFormat.of().formatHex(digest.digest(), 0, 8);
    }
}
