package dev.store.server.kernel.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Recognizes member certificates by their DNS names. */
final class MemberNames {
    private static final String NAME = "{name}";
    private static final int DNS = 2;

    private final String form;
    private final Pattern any;

    /**
     * @param form a DNS name in which {@code {name}} stands for the member's name
     */
    MemberNames(String form) {
        this.form = form.toLowerCase(Locale.ROOT);
        int at = this.form.indexOf(NAME);
        this.any = Pattern.compile(
                at < 0
                        ? Pattern.quote(this.form)
                        : Pattern.quote(this.form.substring(0, at)) + "[a-z0-9][a-z0-9-]*"
                                + Pattern.quote(this.form.substring(at + NAME.length())));
    }

    /** The DNS name that a member's certificate must have. */
    String of(String member) {
        return form.replace(NAME, member);
    }

    /** Whether a certificate has the DNS name of any member. */
    boolean matches(X509Certificate certificate) {
        return in(certificate).stream().anyMatch(name -> any.matcher(name).matches());
    }

    /** The DNS names in a certificate. */
    static List<String> in(X509Certificate certificate) {
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream()
                            .filter(name -> name.get(0).equals(DNS))
                            .map(name -> ((String) name.get(1)).toLowerCase(Locale.ROOT))
                            .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    @Override
    public String toString() {
        return form;
    }
}
