package dev.store.cli.certificates;

import dev.store.cli.print.Columns;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;

/** A row of the certificate table that the commands print. */
record CertificateRow(Path file, X509Certificate certificate) {
    static final Columns<CertificateRow> COLUMNS = new Columns<CertificateRow>()
            .text("FILE", "file", row -> row.file.toString())
            .text(
                    "SUBJECT",
                    "subject",
                    row -> row.certificate.getSubjectX500Principal().getName())
            .number("DAYS LEFT", "days_left", CertificateRow::daysLeft)
            .cell("NAMES", row -> row.names().isEmpty() ? "-" : String.join(", ", row.names()))
            .flexible()
            .field((json, row) -> {
                json.array("names");
                row.names().forEach(json::element);
                json.endArray();
            })
            .field((json, row) -> json.field("not_after_ms", row.notAfter().toEpochMilli()))
            .field((json, row) -> json.field(
                    "issuer", row.certificate.getIssuerX500Principal().getName()))
            .text("SHA-256", "sha256", CertificateRow::fingerprint);

    private Instant notAfter() {
        return certificate.getNotAfter().toInstant();
    }

    /** Returns a negative number if the certificate has expired. */
    private long daysLeft() {
        return Math.floorDiv(Duration.between(Instant.now(), notAfter()).toSeconds(), 86_400L);
    }

    private List<String> names() {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
            if (alternatives != null) {
                alternatives.forEach(alternative -> names.add(String.valueOf(alternative.get(1))));
            }
        } catch (CertificateParsingException e) {
            names.add("?");
        }
        return names;
    }

    private String fingerprint() {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
