package dev.store.api.tls;

import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.PSSParameterSpec;
import java.util.Arrays;
import java.util.Optional;

/** Decodes private keys. The JDK reads only PKCS #8, so the older formats are wrapped in it. */
final class PrivateKeys {
    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;
    private static final byte[] VERSION = {2, 1, 0};

    private PrivateKeys() {}

    /** The key, if it can be decoded and forms a pair with the public key. */
    static Optional<PrivateKey> matching(byte[] pkcs8, PublicKey certified) {
        try {
            PrivateKey key =
                    KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
            return isPair(key, certified) ? Optional.of(key) : Optional.empty();
        } catch (GeneralSecurityException | RuntimeException e) {
            // The JDK reports some damaged keys by unchecked exceptions.
            return Optional.empty();
        }
    }

    private static boolean isPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(
                switch (certified.getAlgorithm()) {
                    case "RSA", "DSA" -> "SHA256with" + certified.getAlgorithm();
                    case "EC" -> "SHA256withECDSA";
                    default -> certified.getAlgorithm();
                });
        if (certified instanceof RSAKey rsa && certified.getAlgorithm().equals("RSASSA-PSS")) {
            signature.setParameter(
                    rsa.getParams() != null
                            ? rsa.getParams()
                            : new PSSParameterSpec("SHA-256", "MGF1", MGF1ParameterSpec.SHA256, 32, 1));
        }
        byte[] text = {1, 2, 3};
        signature.initSign(key);
        signature.update(text);
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(text);
        return signature.verify(signed);
    }

    /** Wraps a PKCS #1 or SEC 1 key in a PrivateKeyInfo (RFC 5208), with the algorithm of its public key (RFC 5280, 4.1.2.7). */
    static byte[] toPkcs8(byte[] key, PublicKey certified) {
        byte[] info = certified.getEncoded();
        int start = bodyAt(info, 0);
        byte[] algorithm = Arrays.copyOfRange(info, start, endOf(info, start));
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        body.writeBytes(VERSION);
        body.writeBytes(algorithm);
        body.writeBytes(element(OCTETS, key));
        return element(SEQUENCE, body.toByteArray());
    }

    private static byte[] element(int tag, byte[] body) {
        ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        if (body.length >= 0x80) {
            // DER requires the shortest encoding of a length.
            int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(body.length) + 7) / 8;
            element.write(0x80 | bytes);
            for (int shift = 8 * (bytes - 1); shift > 0; shift -= 8) {
                element.write(body.length >> shift);
            }
        }
        element.write(body.length);
        element.writeBytes(body);
        return element.toByteArray();
    }

    private static int bodyAt(byte[] der, int at) {
        int length = der[at + 1] & 0xff;
        return at + 2 + (length < 0x80 ? 0 : length & 0x7f);
    }

    private static int endOf(byte[] der, int at) {
        int body = bodyAt(der, at);
        int length = der[at + 1] & 0xff;
        if (length >= 0x80) {
            length = 0;
            for (int i = at + 2; i < body; i++) {
                length = length << 8 | (der[i] & 0xff);
            }
        }
        return body + length;
    }
}
