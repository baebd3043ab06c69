package dev.store.server.kernel.tls;

import com.google.protobuf.ByteString;
import dev.store.api.files.FileAccess;
import dev.store.server.kernel.settings.TlsSettings;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificates and keys that this node distributes to proxies. They are in one directory, as {@code store cert}
 * writes them: {@code NAME.pem} with {@code NAME-key.pem}, and {@code ca.pem} with the CAs. A subdirectory
 * holds further certificates of the user that it is named after, which a gateway presents to its clients. The directory is polled
 * while the node runs. If a file is unusable, its previous version stays in use.
 */
public final class ProxyCertificates implements AutoCloseable {
    /** The maximum number of certificates. More would take too much memory, and too long to read. */
    static final int MAX_CERTIFICATES = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ProxyCertificates.class);
    private static final String SETTING = "tls.proxy-certificates";
    private static final String CA = "ca";
    private static final String CERTIFICATE = ".pem";
    private static final String KEY = "-key.pem";
    private static final int POLL_SECONDS = 2;
    private static final int MIN_RSA_BITS = 2_048;
    private static final Set<Integer> EC_BITS = Set.of(256, 384, 521);

    private final Path directory;
    private final Optional<Path> revocationFile;
    private final boolean hardFail;
    private final MemberNames members;
    private final Clock clock;
    private final ScheduledExecutorService poller;
    private volatile State state = new State(Map.of(), null, List.of(), ProxyRevocations.NONE, List.of());

    private volatile RenewalCheck renewals = (name, before, after) -> Optional.empty();

    /** Compares a certificate with its replacement. */
    public interface RenewalCheck {
        /** Describes a host name that is in use, and for which only the previous certificate is valid. */
        Optional<String> lostHost(String name, X509Certificate before, X509Certificate after);
    }

    /** A certificate and its matching key. Its string form reveals neither. */
    public static final class Pair {
        private final CredentialFile certificate;
        private final CredentialFile key;

        private Pair(CredentialFile certificate, CredentialFile key) {
            this.certificate = certificate;
            this.key = key;
        }

        /** The certificate and any intermediate certificates, as PEM. */
        public ByteString certificate() {
            return certificate.bytes();
        }

        /** The certificate itself, without the intermediate ones. */
        public X509Certificate leaf() {
            return certificate.certificates().get(0);
        }

        /** The private key, as PEM. Only the certificate's subject may receive it. */
        public ByteString key() {
            return key.bytes();
        }

        private boolean sameAs(@Nullable Pair other) {
            return other != null && certificate.equals(other.certificate) && key.equals(other.key);
        }
    }

    private record State(
            Map<String, Pair> pairs,
            @Nullable CredentialFile authorities,
            List<X509CRL> lists,
            ProxyRevocations revocations,
            List<String> problems) {}

    private ProxyCertificates(Path directory, TlsSettings settings, Clock clock) {
        this.revocationFile = settings.revocations();
        this.hardFail = settings.proxies().hardFail();
        this.directory = directory;
        this.members = new MemberNames(settings.memberName());
        this.clock = clock;
        // A dedicated thread, because the directory may be on a network file system that hangs.
        this.poller = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("store-handed", true));
    }

    /**
     * Reads the directory that the settings name.
     *
     * @return null if they name none
     * @throws TlsException if it cannot be read
     */
    public static @Nullable ProxyCertificates open(TlsSettings settings) {
        if (settings.proxyCertificates().isEmpty()) {
            return null;
        }
        ProxyCertificates certificates =
                new ProxyCertificates(settings.proxyCertificates().get(), settings, Clock.systemUTC());
        certificates.state = certificates.read();
        certificates.state.problems.forEach(LOG::warn);
        return certificates;
    }

    /** Sets the check that a certificate must pass to replace one that has not expired. */
    public void checkRenewals(RenewalCheck check) {
        renewals = check;
    }

    /** Starts polling. The listener runs on the polling thread after each reload. */
    public void onChange(Runnable changed) {
        var _ = poller.scheduleWithFixedDelay(
                () -> {
                    try {
                        if (reload()) {
                            changed.run();
                        }
                    } catch (RuntimeException e) {
                        LOG.error("cannot reload the proxy certificates", e);
                    }
                },
                POLL_SECONDS,
                POLL_SECONDS,
                TimeUnit.SECONDS);
    }

    /** The certificate with this name; null if there is none. */
    public @Nullable Pair of(String name) {
        return name.contains("/") ? null : state.pairs.get(name);
    }

    /** A certificate in the subdirectory of a user; null if there is none. */
    public @Nullable Pair ofGateway(String user, String name) {
        return state.pairs.get(user + "/" + name);
    }

    /** The certificates with which proxies authenticate to each other. */
    public Stream<X509Certificate> identities() {
        return state.pairs.entrySet().stream()
                .filter(pair -> !pair.getKey().contains("/"))
                .map(pair -> pair.getValue().leaf());
    }

    /** The CA bundle, as PEM; empty if there is no such file. */
    public ByteString authorities() {
        CredentialFile file = state.authorities;
        return file == null ? ByteString.EMPTY : file.bytes();
    }

    /** The revocation lists for proxies. */
    public ProxyRevocations revocations() {
        return state.revocations;
    }

    /** Describes the problems with the files, for operators. */
    public List<String> problems() {
        return state.problems;
    }

    /** Reloads the files, and returns whether any has changed. */
    boolean reload() {
        State before = state;
        State now;
        try {
            now = read();
        } catch (TlsException e) {
            now = withRevocations(
                    before.pairs, before.authorities, new ArrayList<>(List.of(String.valueOf(e.getMessage()))));
        }
        state = now;
        List<String> known = before.problems;
        now.problems.stream().filter(problem -> !known.contains(problem)).forEach(LOG::warn);
        CredentialFile authorities = now.authorities;
        boolean same = authorities == null ? before.authorities == null : authorities.equals(before.authorities);
        return !same
                || !now.revocations.equals(before.revocations)
                || !now.pairs.keySet().equals(before.pairs.keySet())
                || now.pairs.entrySet().stream()
                        .anyMatch(pair -> !pair.getValue().sameAs(before.pairs.get(pair.getKey())));
    }

    private State read() {
        Map<String, Pair> pairs = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        CredentialFile authorities = state.authorities;
        for (String name : names(problems)) {
            try {
                CredentialFile certificate = CredentialFile.read(SETTING, directory.resolve(name + CERTIFICATE));
                if (name.equals(CA)) {
                    var _ = certificate.certificates();
                    authorities = certificate;
                } else if (!name.endsWith("/" + CA)) {
                    pairs.put(name, pair(name, certificate));
                }
            } catch (TlsException e) {
                problems.add(String.valueOf(e.getMessage()));
                Pair old = state.pairs.get(name);
                if (old != null) {
                    pairs.put(name, old);
                }
            }
        }
        if (authorities == null) {
            problems.add(
                    SETTING + ": " + directory + ": has no ca.pem (expected: the CA certificates that proxies trust)");
        }
        return withRevocations(pairs, authorities, problems);
    }

    private State withRevocations(
            Map<String, Pair> pairs, @Nullable CredentialFile authorities, List<String> problems) {
        if (authorities == null || revocationFile.isEmpty()) {
            return new State(pairs, authorities, List.of(), ProxyRevocations.NONE, List.copyOf(problems));
        }
        List<X509Certificate> trusted = authorities.certificates();
        List<X509CRL> lists = state.lists;
        Instant now = clock.instant();
        try {
            lists = TlsCredentials.revocations(CredentialFile.read("tls.revocations", revocationFile.get()), trusted);
            if (hardFail) {
                lists = ProxyRevocations.holdBack(lists, state.lists, now, problems::add);
            }
        } catch (TlsException e) {
            problems.add("proxies keep their previous CRLs: " + e.getMessage());
        }
        List<List<X509Certificate>> chains = pairs.entrySet().stream()
                .filter(pair -> !pair.getKey().contains("/"))
                .map(pair -> pair.getValue().certificate.certificates())
                .toList();
        ProxyRevocations selected = ProxyRevocations.select(lists, trusted, chains, now, hardFail, problems::add);
        return new State(pairs, authorities, lists, selected, List.copyOf(problems));
    }

    private Pair pair(String name, CredentialFile certificate) {
        Pair read = new Pair(certificate, CredentialFile.read(SETTING, directory.resolve(name + KEY)));
        if (read.sameAs(state.pairs.get(name))) {
            return read;
        }
        X509Certificate own = certificate.certificates().get(0);
        if (members.matches(own)) {
            throw certificate.invalid(
                    "is a member certificate", "a certificate that cannot be used to join the cluster");
        }
        if (clock.instant().isAfter(own.getNotAfter().toInstant())) {
            throw certificate.invalid("expired at " + own.getNotAfter().toInstant(), "a renewed certificate");
        }
        if (!isSupported(own.getPublicKey())) {
            throw certificate.invalid(
                    "has a key that Envoy cannot use",
                    "RSA with at least " + MIN_RSA_BITS + " bits, or EC on P-256, P-384 or P-521");
        }
        Pair previous = state.pairs.get(name);
        if (previous != null
                && clock.instant().isBefore(previous.leaf().getNotAfter().toInstant())) {
            if (clock.instant().isBefore(own.getNotBefore().toInstant())) {
                throw certificate.invalid(
                        "is not valid before " + own.getNotBefore().toInstant(), "a certificate that is valid now");
            }
            Optional<String> lost = renewals.lostHost(name, previous.leaf(), own);
            if (lost.isPresent()) {
                throw certificate.invalid(
                        "is not valid for " + lost.get(),
                        "a certificate with that name, or a gateway without that host");
            }
        }
        var _ = read.key.key(own, certificate.toString());
        return read;
    }

    private static boolean isSupported(PublicKey key) {
        return key instanceof RSAPublicKey rsa
                ? rsa.getModulus().bitLength() >= MIN_RSA_BITS
                : key instanceof ECPublicKey ec
                        && EC_BITS.contains(ec.getParams().getOrder().bitLength());
    }

    /**
     * Lists the names of all certificates. Paths come only from this listing, never from a name that a client sends.
     */
    private List<String> names(List<String> problems) {
        List<String> names = new ArrayList<>();
        for (String entry : list(directory)) {
            // Kubernetes keeps the versions of a mounted secret in subdirectories whose names start with dots.
            if (entry.startsWith(".") || !Files.isDirectory(directory.resolve(entry))) {
                addIfCertificate(entry, names);
                continue;
            }
            try {
                list(directory.resolve(entry)).forEach(file -> addIfCertificate(entry + "/" + file, names));
            } catch (TlsException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
        }
        if (names.size() > MAX_CERTIFICATES) {
            throw new TlsException(SETTING + ": " + directory + ": contains " + names.size()
                    + " certificates (expected: at most " + MAX_CERTIFICATES + ")");
        }
        return names;
    }

    private static void addIfCertificate(String file, List<String> names) {
        if (file.endsWith(CERTIFICATE) && !file.endsWith(KEY)) {
            names.add(file.substring(0, file.length() - CERTIFICATE.length()));
        }
    }

    private static List<String> list(Path parent) {
        List<String> entries = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(parent)) {
            files.forEach(file -> entries.add(String.valueOf(file.getFileName())));
        } catch (IOException e) {
            throw new TlsException(SETTING + ": " + parent + ": cannot be read: " + FileAccess.readFailure(e)
                    + " (expected: a directory with certificates)");
        }
        return entries;
    }

    @Override
    public void close() {
        poller.shutdownNow();
    }
}
