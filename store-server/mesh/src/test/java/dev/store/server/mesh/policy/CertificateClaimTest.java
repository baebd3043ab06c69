package dev.store.server.mesh.policy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.store.api.v1.TrafficPolicy;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when a name in the policy of {@code blog} needs the consent of {@code pay}. */
class CertificateClaimTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # name     | certificate    | published | pay expects | neighbor | consent
            x.shop     | *.shop         | old       | Pay.shop    | false    | true
            x.shop     | *.shop         | old       | pay.eu.shop | true     | false
            billing    | billing pay    | old       | pay         | false    | true
            blog       | blog pay       | old       | pay         | true     | true
            blog       | blog           | old       | blog        | true     | false
            blog       | blog           | old       | blog        | false    | true
            blog.shop  | blog.shop pay  | old       | other       | true     | true
            blog.shop  | blog.shop pay  | blog.shop | other       | true     | false
            alt        | alt pay        | alt       | pay         | true     | true
            blog       | blog pay       | blog      | pay         | true     | false
            pay.shop.  | none           | old       | pay.shop    | false    | true
            pay        | pay            | pay       | other       | true     | true
            """)
    void aNameIdentifiesEveryServiceOfItsCertificate(
            String name,
            String certificate,
            String published,
            String expected,
            boolean isNeighbor,
            boolean needsConsent) {
        String normalized = CertificateClaim.names(policy("blog", name)).get(0);
        CertificateClaim claim = new CertificateClaim(
                "blog", normalized, List.of(certificate.split(" ", -1)), policy("blog", published));

        assertThat(claim.identifies(policy("pay", expected), isNeighbor)).isEqualTo(needsConsent);
    }

    private static TrafficPolicy policy(String service, String name) {
        TrafficPolicy.Builder policy = TrafficPolicy.newBuilder().setService(service);
        policy.getTlsBuilder().addNames(name);
        return policy.build();
    }
}
