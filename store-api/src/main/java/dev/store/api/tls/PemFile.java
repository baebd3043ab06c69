package dev.store.api.tls;

import dev.store.api.files.InputFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A file of certificates and keys between {@code -----BEGIN …-----} and {@code -----END …-----}, with anything around them. */
final class PemFile {
    /** Far more than all authorities of an operating system take. */
    private static final int MOST_BYTES = 4 * 1024 * 1024;

    private static final String BEGIN = "-----BEGIN ";
    private static final String ENCRYPTED_KEY = "ENCRYPTED PRIVATE KEY";
    private static final String DASHES = "-----";
    private static final byte SEQUENCE = 0x30;
    private static final byte OCTETS = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};

    private static final class Block {
        private final String label;
        private final byte[] content;

        Block(String label, byte[] content) {
            this.label = label;
            this.content = content;
        }
    }

    private final Path file;
    private final List<Block> blocks;

    private PemFile(Path file, List<Block> blocks) {
        this.file = file;
        this.blocks = blocks;
    }

    /** @throws IllegalArgumentException if it cannot be read, with what to do */
    static PemFile read(Path file) {
        String text;
        try {
            text = new String(InputFiles.read(file, MOST_BYTES), StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException(file + ": no such file (expected: a PEM file)", e);
        } catch (AccessDeniedException e) {
            throw new IllegalArgumentException(file + ": may not be read by this user", e);
        } catch (IOException e) {
            throw new IllegalArgumentException(file + ": cannot be read: " + e.getMessage(), e);
        }
        return new PemFile(file, blocks(file, text));
    }

    private static List<Block> blocks(Path file, String text) {
        List<Block> blocks = new ArrayList<>();
        int from = text.indexOf(BEGIN);
        while (from >= 0) {
            int labelEnds = text.indexOf(DASHES, from + BEGIN.length());
            String label = labelEnds < 0 ? "" : text.substring(from + BEGIN.length(), labelEnds);
            int ends = labelEnds < 0 ? -1 : text.indexOf("-----END " + label + DASHES, labelEnds);
            if (ends < 0) {
                throw new IllegalArgumentException(file + ": is cut off (expected: an -----END …----- for each begin)");
            }
            String body = text.substring(labelEnds + DASHES.length(), ends);
            // As OpenSSL wrote encrypted keys once, with headers.
            boolean encrypted = body.contains("Proc-Type: 4,ENCRYPTED");
            blocks.add(new Block(encrypted ? ENCRYPTED_KEY : label, encrypted ? new byte[0] : content(file, body)));
            from = text.indexOf(BEGIN, ends);
        }
        return blocks;
    }

    private static byte[] content(Path file, String text) {
        try {
            return Base64.getMimeDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": is damaged (expected: Base64 between its marks)", e);
        }
    }

    /** All certificates, in their order: at least one. */
    List<X509Certificate> certificates() {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Block block : blocks) {
            if (block.label.endsWith("CERTIFICATE")) {
                certificates.add(certificate(block.content));
            }
        }
        if (certificates.isEmpty()) {
            throw new IllegalArgumentException(file + ": " + described() + " (expected: -----BEGIN CERTIFICATE-----)");
        }
        return certificates;
    }

    private X509Certificate certificate(byte[] content) {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(content));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    file + ": holds a certificate that cannot be read: " + e.getMessage(), e);
        }
    }

    /** The first private key, which must be that of the certificate with {@code publicKey}. */
    PrivateKey key(PublicKey publicKey) {
        for (Block block : blocks) {
            if (block.label.equals(ENCRYPTED_KEY)) {
                throw new IllegalArgumentException(
                        file + ": an encrypted key (expected: one without a password, as `openssl" + " pkey -in " + file
                                + " -out NEW` writes it)");
            }
            if (block.label.endsWith("PRIVATE KEY")) {
                return key(block, publicKey);
            }
        }
        throw new IllegalArgumentException(file + ": " + described() + " (expected: -----BEGIN PRIVATE KEY-----)");
    }

    private PrivateKey key(Block block, PublicKey publicKey) {
        // "RSA PRIVATE KEY" and "EC PRIVATE KEY" are what PKCS #8 wraps together with the name of the algorithm, which
        // the
        // certificate has too.
        byte[] wrapped =
                block.label.equals("PRIVATE KEY") ? block.content : wrap(block.content, publicKey.getEncoded());
        try {
            return KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(wrapped));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(
                    file + ": no key of kind " + publicKey.getAlgorithm() + " as the certificate needs it", e);
        }
    }

    private static byte[] wrap(byte[] key, byte[] subjectPublicKeyInfo) {
        int algorithmAt = 1 + lengthBytes(subjectPublicKeyInfo[1]);
        int algorithmBytes = 2 + subjectPublicKeyInfo[algorithmAt + 1];
        ByteArrayOutputStream inner = new ByteArrayOutputStream();
        inner.writeBytes(VERSION_0);
        inner.write(subjectPublicKeyInfo, algorithmAt, algorithmBytes);
        writeValue(inner, OCTETS, key);
        ByteArrayOutputStream outer = new ByteArrayOutputStream();
        writeValue(outer, SEQUENCE, inner.toByteArray());
        return outer.toByteArray();
    }

    private static int lengthBytes(byte first) {
        return first >= 0 ? 1 : 1 + (first & 0x7f);
    }

    private static void writeValue(ByteArrayOutputStream out, byte type, byte[] content) {
        out.write(type);
        if (content.length < 0x80) {
            out.write(content.length);
        } else {
            out.write(0x82);
            out.write(content.length >> 8);
            out.write(content.length);
        }
        out.writeBytes(content);
    }

    private String described() {
        if (blocks.isEmpty()) {
            return "no PEM file";
        }
        return blocks.get(0).label.endsWith("PRIVATE KEY")
                ? "a private key; are certificate and key swapped?"
                : "has only a " + blocks.get(0).label.replaceAll("[^A-Z0-9 ]", "?");
    }
}
