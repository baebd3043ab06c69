package dev.store.compat.differential.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import dev.store.compat.differential.Comparison;
import dev.store.compat.differential.FuzzSettings;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Gives Store and the real Spring Cloud Config Server the same files, and compares what clients and applications get. */
@Timeout(1_800)
class ConfigServerIT {
    private static final String ANY = "*/*";
    private static final String V1 = "application/vnd.spring-cloud.config-server.v1+json";
    private static final String V2 = "application/vnd.spring-cloud.config-server.v2+json";
    private static final String BINARY = "application/octet-stream";
    private static final Pattern BRACKETS = Pattern.compile("\\[([^\\]]*)]");
    private static final Set<String> SHORT_FORM_APPLICATIONS =
            Set.of("precedence", "scalars", "documents", "groups", "imports");
    private static final Repository SPECIAL_APPLICATIONS = new Repository(
            "special",
            Map.of(
                    "secret.yml", "password: '{cipher}0123abcd'\n",
                    "missing.yml", "spring.config.import: none.yml\n",
                    "ranked.yml", "spring.config.import: extra.yml\n",
                    "ranked-prod.yml", "a: ranked-prod\n",
                    "extra.yml", "a: extra\n",
                    "extra-prod.yml", "a: extra-prod\n"),
            List.of("secret/default", "missing/default", "ranked/prod"));
    private static final List<Repository> SCENARIOS = Repository.scenarios();

    @SuppressWarnings("NullAway.Init")
    private static SpringPair pair;

    private final Comparison comparison = Comparison.of("spring");

    @BeforeAll
    static void startServers() {
        pair = new SpringPair();
        pair.start(Map.of(
                "application.yml", "host: example.test\nport: 80\n",
                "shop-prod.yml", "port: 443\nurl: https://${host}:${port}\n",
                "my-shop.properties", "own=true\n",
                "nginx.conf", "server ${host}:${port}; $uri ${unknown} ${unset:x} \\${host} é\n",
                "nginx-prod.conf", "prod ${url}\n",
                "nginx-eu.conf", "eu\n",
                "Dockerfile", "EXPOSE ${port}",
                "sub/file.txt", "below\n"));
        pair.add(List.of(Repository.of("v2", Map.of("shop.yml", "port: 2\n", "nginx.conf", "v2 ${port}"))));
        pair.add(SCENARIOS);
    }

    @AfterAll
    static void stopServers() {
        pair.close();
    }

    @AfterEach
    void report() {
        comparison.close();
    }

    @Test
    void everyFormOfUrlGetsTheSameResponse() {
        String paths = """
                shop/prod shop/default shop/prod,eu shop/eu,prod,eu shop,my-shop/prod my-shop,application/prod application/prod
                shop/prod/main shop/prod/v2 shop/prod/main,v2 shop/prod/v2,main shop/prod/v2,none shop/prod/none
                shop/prod/feature(_)x shop/prod/nginx.conf nobody/nothing my%20shop/prod shop/pr%C3%B6d shop/my-profile
                shop/a%20b shop/prod, shop/-prod shop/* sh*p/prod a..b/prod shop/prod/a..b (_)shop/prod shop shop/ shop.yml
                shop/prod.yml shop/prod/ shop-prod.yml shop-prod.yaml shop-prod.json shop-prod,eu.json my-shop-prod.json
                v2/shop-prod.yml main/shop-prod.json none/shop-prod.yml main,v2/shop-prod.json nobody-nothing.json
                shop-prod.json?resolvePlaceholders=false shop-prod.yml?resolvePlaceholders=no
                shop-prod.yml?resolvePlaceholders=maybe shop/prod?resolvePlaceholders=true
                shop/default/main/nginx.conf shop/prod/main/nginx.conf shop/eu,prod/main/nginx.conf shop/prod,eu/main/nginx.conf
                shop/default,prod/main/nginx.conf shop/dev/v2/nginx.conf shop/dev/none/nginx.conf shop/dev/main/none.conf
                shop/dev/main/nginx.conf?resolvePlaceholders=false shop/prod/nginx.conf?useDefaultLabel
                shop/prod/Dockerfile?useDefaultLabel=true shop/prod/none.conf?useDefaultLabel shop/prod/main/shop.yml
                shop/dev/main/application.yml shop/dev/main,v2/nginx.conf shop/dev/main/a/b.conf shop/dev/main/
                """;
        List.of(paths.strip().split("\\s+", -1)).forEach(path -> same("GET", path, ANY));
        for (String accept : List.of(V2, "application/json", V2 + ", application/json", "text/html, */*;q=0.8")) {
            same("GET", "shop/prod", accept);
            same("GET", "shop/prod/v2", accept);
        }
        same("GET", "shop/prod/main/nginx.conf", BINARY);
        same("GET", "shop/prod/nginx.conf?useDefaultLabel", BINARY);
        same("GET", "shop-prod.yml", "text/plain");
        same("HEAD", "shop/prod", ANY);
        same("POST", "shop/prod", ANY);
        sameProperties("shop-prod.properties");
        sameProperties("v2/shop-prod.properties?resolvePlaceholders=false");
    }

    @Test
    void filesAsPeopleWriteThemMeanTheSame() {
        SCENARIOS.forEach(this::compareAllForms);
    }

    @Test
    void randomFilesMeanTheSame() {
        RandomRepositories generator = new RandomRepositories(FuzzSettings.seed());
        List<Repository> repositories = new ArrayList<>();
        for (int i = 0; i < FuzzSettings.count(4, 100); i++) {
            repositories.add(generator.next("random" + i));
        }
        pair.add(repositories);
        repositories.forEach(this::compareAllForms);
    }

    @Test
    void anApplicationGetsTheSamePropertiesInAllThreeWays() throws IOException {
        ApplicationStarts starts = new ApplicationStarts(pair);
        for (Repository scenario : SCENARIOS) {
            if (FuzzSettings.isLong()) {
                scenario.requests().forEach(request -> starts.add(scenario.label(), request));
            } else if (SHORT_FORM_APPLICATIONS.contains(scenario.label())) {
                starts.add(scenario.label(), scenario.requests().get(0));
            }
        }
        starts.add("none", "shop/prod");
        pair.add(List.of(SPECIAL_APPLICATIONS));
        SPECIAL_APPLICATIONS.requests().forEach(request -> starts.add(SPECIAL_APPLICATIONS.label(), request));

        List<ApplicationStarts.Result> results = starts.run();

        assertThat(results.get(0).real()).contains("\"level\":\"shop-prod.properties\"");
        results.forEach(this::compareStarts);
    }

    private void compareStarts(ApplicationStarts.Result result) {
        String step = result.step();
        if (step.startsWith("special secret") || step.startsWith("special missing")) {
            // The Config Server lets the application start without the value.
            String id = step.contains("secret") ? "spring-cipher" : "spring-missing-import";
            comparison.differs(id, step, result.real(), result.endpoint());
            assertThat(result.starter()).isEqualTo(result.endpoint()).isEqualTo("{\"(started)\":\"false\"}");
            return;
        }
        comparison.same("Config client on Store: " + step, result.real(), result.endpoint());
        if (step.startsWith("special ranked")) {
            comparison.differs("spring-starter-import-order", step, result.real(), result.starter());
        } else if (step.matches("(include|remote-active) .*|include-in-document shop/default")) {
            comparison.differs("spring-starter-profiles", step, result.real(), result.starter());
        } else {
            comparison.same("starter: " + step, result.real(), result.starter());
        }
    }

    @Test
    void theListedDifferencesExist() {
        pair.add(List.of(
                Repository.of(
                        "differences",
                        Map.of(
                                "utf8.properties", "greeting=Grüße\n",
                                "missing.yml", "spring.config.import: none.yml\n",
                                "secret.yml", "password: '{cipher}0123abcd'\n",
                                "formats.json", "{\"a\": 1}",
                                "escapes.yml", "path: 'C:\\data'\n",
                                "reference.yml", "host: ${spring/application.yml:host}\n",
                                "spellings.yml", "spring.config.activate: {onProfile: dev, on-profile: prod}\n",
                                "numbers.yml", "list: [{1: one}]\n",
                                "tagged.yml", "day: !!timestamp 2026-01-02\n")),
                Repository.of(
                        "names",
                        Map.of(
                                "brackets.yml", "limits: {'[api.example]': 1}\n",
                                "dash.yml", "a: 1\n",
                                "dash-eu-west.yml", "b: 2\n"))));

        differs("spring-properties-encoding", "utf8/default/differences", ANY);
        differs("spring-missing-import", "missing/default/differences", ANY);
        differs("spring-cipher", "secret/default/differences", ANY);
        differs("spring-cipher", "secret/default/differences", V2);
        differs("spring-formats", "formats/default/differences", ANY);
        differs("spring-properties-escapes", "differences/escapes-default.properties", ANY);
        differs("spring-store-placeholders", "differences/reference-default.json", ANY);
        differs("spring-yaml-tags", "tagged/default/differences", ANY);
        differs("spring-keys-in-lists", "numbers/default/differences", ANY);
        differs("spring-two-spellings", "spellings/prod/differences", ANY);
        differs("spring-bracket-keys", "names/brackets-default.json", ANY);
        differs("spring-profile-dash", "names/dash-eu-west.json", ANY);
        differs("spring-directories", "shop/prod/main/sub/file.txt", ANY);
        differs("spring-master", "shop/prod/master", ANY);
        differs("spring-accept", "shop/prod", V1);
        comparison.differs(
                "spring-profiles-field", "shop/eu,prod", profiles(pair.realUrl()), profiles(pair.storeUrl()));
    }

    private static JsonElement profiles(String server) {
        String body = ConfigResponse.send("GET", server + "/shop/eu,prod", ANY).body();
        return JsonParser.parseString(body).getAsJsonObject().get("profiles");
    }

    private void compareAllForms(Repository repository) {
        for (String request : repository.requests()) {
            String file = repository.label() + "/" + request.replace('/', '-');
            boolean allForms = FuzzSettings.isLong()
                    || request.equals(repository.requests().get(0));
            boolean equal = same("GET", request + "/" + repository.label(), V2)
                    && (!allForms || hasKeyInBrackets(request + "/" + repository.label()) || sameFiles(file));
            if (!equal && repository.label().startsWith("random")) {
                System.out.println(repository.label() + " has the files " + repository.files());
            }
        }
    }

    /** Whether a property source has brackets that are no index of a list, which is the difference spring-bracket-keys. */
    private static boolean hasKeyInBrackets(String path) {
        ConfigResponse response = ConfigResponse.send("GET", pair.storeUrl() + "/" + path, V2);
        if (response.status() != 200) {
            return false;
        }
        return JsonParser.parseString(response.body())
                .getAsJsonObject()
                .getAsJsonArray("propertySources")
                .asList()
                .stream()
                .map(source ->
                        source.getAsJsonObject().getAsJsonObject("source").keySet())
                .anyMatch(names -> names.stream().anyMatch(name -> hasKeyInBrackets(name, names)));
    }

    private static boolean hasKeyInBrackets(String name, Set<String> names) {
        return BRACKETS.matcher(name).results().anyMatch(key -> {
            if (!key.group(1).matches("0|[1-9][0-9]{0,8}")) {
                return true;
            }
            int index = Integer.parseInt(key.group(1));
            String previous = name.substring(0, key.start()) + "[" + (index - 1) + "]";
            return index > 0 && names.stream().noneMatch(other -> other.startsWith(previous));
        });
    }

    private boolean sameFiles(String path) {
        return same("GET", path + ".json", ANY)
                && same("GET", path + ".yml", ANY)
                && sameProperties(path + ".properties");
    }

    private boolean same(String method, String path, String accept) {
        ConfigResponse real = ConfigResponse.send(method, pair.realUrl() + "/" + path, accept);
        ConfigResponse store = ConfigResponse.send(method, pair.storeUrl() + "/" + path, accept);
        String step = String.join(" ", method, path, accept, real.error(), store.error());
        return comparison.same(step, real.comparable(), store.comparable());
    }

    /** Compares the text after undoing Store's escapes and its last line feed, which are a listed difference. */
    private boolean sameProperties(String path) {
        ConfigResponse real = ConfigResponse.send("GET", pair.realUrl() + "/" + path, ANY);
        ConfigResponse store = ConfigResponse.send("GET", pair.storeUrl() + "/" + path, ANY);
        List<String> lines = store.body().lines().map(ConfigServerIT::unescape).toList();
        return comparison.same(
                String.join(" ", path, real.error(), store.error()),
                real.comparable(),
                new ConfigResponse(store.status(), store.type(), String.join("\n", lines)).comparable());
    }

    private static String unescape(String line) {
        Properties property = new Properties();
        try {
            property.load(new StringReader(line));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return property.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + entry.getValue())
                .findFirst()
                .orElse("");
    }

    private void differs(String id, String path, String accept) {
        ConfigResponse real = ConfigResponse.send("GET", pair.realUrl() + "/" + path, accept);
        ConfigResponse store = ConfigResponse.send("GET", pair.storeUrl() + "/" + path, accept);
        comparison.differs(id, path, real.comparable(), store.comparable());
    }
}
