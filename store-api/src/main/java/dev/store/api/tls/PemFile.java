package dev.store.api.tls;

import dev.store.api.Internal;
import dev.store.api.files.InputFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The certificates and private keys of a PEM file (RFC 7468), for clients and members alike. Text between the blocks is ignored. Keys
 * may be PKCS #8, PKCS #1 or SEC 1, without a password.
 */
@Internal
public final class PemFile {
    /** Far more than the CA bundle of an operating system. */
    private static final int MAX_BYTES = 4 * 1024 * 1024;

    private static final String BEGIN = "-----BEGIN ";
    private static final String DASHES = "-----";

    private record Block(String label, String body) {}

    private final List<Block> blocks = new ArrayList<>();
    private final BiFunction<String, String, ? extends RuntimeException> errors;

    private PemFile(BiFunction<String, String, ? extends RuntimeException> errors) {
        this.errors = errors;
    }

    /**
     * Reads and parses a file.
     *
     * @throws IllegalArgumentException if the file cannot be read or parsed
     */
    static PemFile read(Path file) {
        byte[] content;
        try {
            content = InputFiles.read(file, MAX_BYTES);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException(file + ": no such file (expected: a PEM file)", e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException(file + ": may not be read by this user", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": cannot be read: " + e.getMessage(), e);
        }
        return parse(
                content,
                (problem, expected) ->
                        new IllegalArgumentException(file + ": " + problem + " (expected: " + expected + ")"));
    }

    /**
     * Splits the content of a file into its blocks.
     *
     * @param errors creates this object's exceptions from a problem and the expected value
     */
    public static PemFile parse(byte[] content, BiFunction<String, String, ? extends RuntimeException> errors) {
        PemFile file = new PemFile(errors);
        String text = new String(content, StandardCharsets.ISO_8859_1);
        int from = text.indexOf(BEGIN);
        while (from >= 0) {
            int labelEnds = text.indexOf(DASHES, from + BEGIN.length());
            String label = labelEnds < 0 ? "" : text.substring(from + BEGIN.length(), labelEnds);
            int ends = labelEnds < 0 ? -1 : text.indexOf("-----END " + label + DASHES, labelEnds + DASHES.length());
            if (ends < 0) {
                throw errors.apply("is cut off", "an -----END line for each -----BEGIN line");
            }
            file.blocks.add(new Block(label, text.substring(labelEnds + DASHES.length(), ends)));
            from = text.indexOf(BEGIN, ends);
        }
        return file;
    }

    /** All certificates, in order; at least one. */
    public List<X509Certificate> certificates() {
        List<X509Certificate> certificates = blocks.stream()
                .filter(block -> block.label.endsWith("CERTIFICATE"))
                .map(this::certificate)
                .toList();
        if (certificates.isEmpty()) {
            throw errors.apply("holds no certificate" + hint(), "a PEM file with -----BEGIN CERTIFICATE-----");
        }
        return certificates;
    }

    /**
     * The first private key, which must be that of a certificate.
     *
     * @param source names the certificate in error messages
     */
    public PrivateKey key(X509Certificate certificate, String source) {
        Block block = blocks.stream()
                .filter(each -> each.label.endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() ->
                        errors.apply("holds no private key" + hint(), "a PEM file with -----BEGIN PRIVATE KEY-----"));
        // OpenSSL's traditional format marks an encrypted key by a header.
        if (block.label.equals("ENCRYPTED PRIVATE KEY") || block.body.contains("Proc-Type: 4,ENCRYPTED")) {
            throw errors.apply("is protected by a password", "a key without one: openssl pkey -in FILE -out NEW-FILE");
        }
        byte[] der = decode(block);
        byte[] pkcs8 = block.label.equals("PRIVATE KEY") ? der : PrivateKeys.toPkcs8(der, certificate.getPublicKey());
        return PrivateKeys.matching(pkcs8, certificate.getPublicKey())
                .orElseThrow(() -> errors.apply(
                        "is not the key of " + source,
                        "the " + certificate.getPublicKey().getAlgorithm()
                                + " key that the certificate was issued for"));
    }

    private X509Certificate certificate(Block block) {
        try {
            return (X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(new ByteArrayInputStream(decode(block)));
        } catch (GeneralSecurityException e) {
            throw errors.apply("is damaged: " + e.getMessage(), "X.509 certificates");
        }
    }

    private byte[] decode(Block block) {
        try {
            return Base64.getMimeDecoder().decode(block.body);
        } catch (IllegalArgumentException e) {
            throw errors.apply("is damaged", "Base64 between the -----BEGIN and -----END lines");
        }
    }

    private String hint() {
        if (blocks.isEmpty()) {
            return ": it is not a PEM file";
        }
        String label = blocks.get(0).label;
        if (label.endsWith("PRIVATE KEY")) {
            return " but a private key; are certificate and key swapped?";
        }
        return label.endsWith("CERTIFICATE") ? " but a certificate; are certificate and key swapped?" : "";
    }
}
