package dev.store.server.node.console.ui;

import com.google.common.hash.Hashing;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The content security policy and the other security headers of the console's files. */
final class SecurityHeaders {
    /** Browsers do not load import maps from files, so the map is the only inline script that the policy allows. */
    private static final Pattern IMPORT_MAP =
            Pattern.compile("<script type=\"importmap\">(.*?)</script>", Pattern.DOTALL);

    private SecurityHeaders() {}

    /**
     * Sets the headers of a response.
     *
     * @param page the HTML of the response; empty for other files
     */
    static void set(ServiceRequestContext request, String page) {
        request.mutateAdditionalResponseHeaders(headers -> headers.set("content-security-policy", policy(page))
                .set("x-frame-options", "DENY")
                .set("referrer-policy", "same-origin")
                .set("cross-origin-opener-policy", "same-origin")
                .set("cross-origin-resource-policy", "same-origin")
                .set("permissions-policy", "camera=(), geolocation=(), microphone=()"));
    }

    static String policy(String page) {
        // The HTML parser normalizes line ends before the browser hashes the script.
        Matcher map = IMPORT_MAP.matcher(page.replace("\r\n", "\n"));
        String hash = map.find() ? " 'sha256-" + sha256(map.group(1)) + "'" : "";
        return "default-src 'none'; script-src 'self'" + hash + "; style-src 'self'; img-src 'self' data:;"
                + " font-src 'self'; connect-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'none';"
                + " require-trusted-types-for 'script'; trusted-types lit-html";
    }

    private static String sha256(String script) {
        return Base64.getEncoder()
                .encodeToString(Hashing.sha256()
                        .hashString(script, StandardCharsets.UTF_8)
                        .asBytes());
    }
}
